/**
 * A storm that mixes all features and faults, and checks what applications see against the manual.
 *
 * <p>A {@code Plan} turns a seed into settings and steps. The {@code FeatureStorm} performs them in a {@code World},
 * with one {@code Checker} for each feature, and {@code Reduction} shortens a plan that fails. The package uses only
 * the public API and the test kit. A check makes an exception only where the manual does, and quotes that sentence.
 */
@NullMarked
package io.fluxgossip.storm.features;

import org.jspecify.annotations.NullMarked;
