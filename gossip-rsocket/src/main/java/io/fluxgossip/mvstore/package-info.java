/**
 * Durable topics in files, by MVStore, the storage engine of H2: one jar without native code. The application declares
 * {@code com.h2database:h2-mvstore}. An application's own H2 contains MVStore too, so this package uses only what
 * the versions 2.3.232, 2.4.240 and 2.5.252 have in common. Version 2.5.250 damages files when it opens them again
 * (issue 4387 of H2).
 */
@NullMarked
package io.fluxgossip.mvstore;

import org.jspecify.annotations.NullMarked;
