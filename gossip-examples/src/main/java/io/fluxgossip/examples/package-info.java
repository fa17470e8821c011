/**
 * Six small programs, each with its test: {@link io.fluxgossip.examples.FeatureFlags},
 * {@link io.fluxgossip.examples.Presence}, {@link io.fluxgossip.examples.ServiceRegistry},
 * {@link io.fluxgossip.examples.CacheInvalidation}, {@link io.fluxgossip.examples.Notifications} and
 * {@link io.fluxgossip.examples.RateLimit}.
 */
@NullMarked
package io.fluxgossip.examples;

import org.jspecify.annotations.NullMarked;
