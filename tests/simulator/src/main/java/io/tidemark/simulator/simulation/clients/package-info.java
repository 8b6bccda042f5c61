// SPDX-License-Identifier: Apache-2.0
/**
 * The simulated applications. Each is a {@code SimClient} with its own, possibly stale, view of the metadata.
 *
 * <ul>
 *   <li>{@code SimProducer} writes through one {@code ProducerLane} per partition. {@code Writes} records the history.
 *   <li>{@code SimConsumer} runs the Java client's decisions. {@code SimReader} sends plain fetches, also to followers.
 *   <li>{@code SimImporter} imports an {@code ImportSource}, and {@code SimArchiver} reads as a backup does.
 *   <li>A {@code SimTransactionalApp} runs {@code SimTransactionalProducer}s, which send {@code TransactionApi} requests through
 *       {@code Calls}. {@code SimStableReader} reads committed. {@code TransactionJournal} records their history.
 * </ul>
 */
@NullMarked
package io.tidemark.simulator.simulation.clients;

import org.jspecify.annotations.NullMarked;
