/** Tests of views and mirrors. */
@NullMarked
package io.fluxgossip.views;

import org.jspecify.annotations.NullMarked;
