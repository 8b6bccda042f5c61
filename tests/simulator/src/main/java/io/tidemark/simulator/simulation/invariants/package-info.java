// SPDX-License-Identifier: Apache-2.0
/**
 * The properties that a run must keep.
 *
 * <ul>
 *   <li>{@code Oracle} sees every {@code ReplicaStep} and {@code MetadataStep} and checks each {@code Invariant} after it.
 *       Most classes here are one invariant, named after its property.
 *   <li>{@code Rollbacks} checks the elections after a volume lost data.
 *   <li>After healing, {@code Rest} checks liveness and {@code Histories} checks what the clients saw.
 *   <li>{@code TransactionModel} derives outcomes and stable offsets from the committed batches, independently of the
 *       product, with a {@code CommittedPartition} for each partition and the {@code CommittedDecisions} of the coordinators.
 *   <li>{@code MirroredPartition} compares a partition with its mirror.
 *   <li>{@code StepCoverage}, {@code MetadataCoverage} and {@code LeaselessAcks} count the situations that a run reached.
 * </ul>
 */
@NullMarked
package io.tidemark.simulator.simulation.invariants;

import org.jspecify.annotations.NullMarked;
