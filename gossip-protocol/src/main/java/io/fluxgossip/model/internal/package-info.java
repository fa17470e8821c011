/** Values and checks of the model that only the library uses. This package is not exported. */
@NullMarked
package io.fluxgossip.model.internal;

import org.jspecify.annotations.NullMarked;
