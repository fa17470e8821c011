/**
 * The command line. Its entry point is {@link io.fluxgossip.examples.cli.Main}. Four groups share this package, so that
 * their classes need not be public:
 *
 * <ul>
 *   <li>The demo: {@code DemoCommand}, {@code Fleet} and the actions of its page.
 *   <li>The simulator: {@code SimulateCommand}, its options and its reports.
 *   <li>The console of a node: {@code NodeCommand} and {@code Console}.
 *   <li>The operator's commands: each {@code ObserverCommand}, {@code StoreCommand} and {@code DoctorCommand}.
 * </ul>
 */
@NullMarked
package io.fluxgossip.examples.cli;

import org.jspecify.annotations.NullMarked;
