// SPDX-License-Identifier: Apache-2.0
/**
 * A whole cluster in one thread, driven by one seed. The production code runs over a simulated network, disks, metadata log,
 * clocks and threads. The types here and in the subpackages are test tools, not an API.
 *
 * <ul>
 *   <li>{@code SimulationMain} and {@code Campaign} run many seeds. {@code SeedCheck} runs one for a mutant.
 *   <li>{@code Simulation} is one run. It joins a {@code cluster}, its {@code clients}, a plan of {@code faults} and the
 *       {@code invariants}.
 *   <li>{@code TransactionRun} replaces the clients and the final checks in a run with transactions.
 *   <li>{@code MirrorSimulation} runs two clusters and a link, with {@code SimLinkSync} as the link's coordinator.
 *   <li>{@code Shrinker} reduces a failing plan, {@code Replay} stores it, and {@code Coverage} lists what a campaign must reach.
 * </ul>
 */
@NullMarked
package io.tidemark.simulator.simulation;

import org.jspecify.annotations.NullMarked;
