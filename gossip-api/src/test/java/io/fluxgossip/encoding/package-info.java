/** Tests of codecs through the public API. */
@NullMarked
package io.fluxgossip.encoding;

import org.jspecify.annotations.NullMarked;
