/**
 * A web page that shows a running cluster and runs the simulator. It observes nodes through the public API only, and
 * performs actions through an {@link io.fluxgossip.examples.page.Actor}.
 */
@NullMarked
package io.fluxgossip.examples.page;

import org.jspecify.annotations.NullMarked;
