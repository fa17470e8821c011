/** Tests that deleted values stay deleted, and that no other value is taken for a deleted one. */
@NullMarked
package io.fluxgossip.deletes;

import org.jspecify.annotations.NullMarked;
