/** The checks that make a diagnosis of an address. This package is not exported. */
@NullMarked
package io.fluxgossip.rsocket.examination;

import org.jspecify.annotations.NullMarked;
