/**
 * Immutable values and exceptions of the API, such as {@link io.fluxgossip.model.Mode}, {@link
 * io.fluxgossip.model.Version} and {@link io.fluxgossip.model.Rights}.
 */
@NullMarked
package io.fluxgossip.model;

import org.jspecify.annotations.NullMarked;
