// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import static java.util.Objects.requireNonNull;

import io.tidemark.v1.DemotionRecord;
import io.tidemark.v1.DemotionState;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Marks a broker with a gray failure. It leads only the partitions that no working replica can take. A restart does not
 * clear the mark, because it repairs neither a disk nor a firewall.
 *
 * @param count demotions in close succession, from 1
 */
public record Demotion(State state, int count) {
    /** The demoted brokers by id. */
    public static final Table<Integer, DemotionRecord> TABLE = Table.of(
                    "demotions", DemotionRecord.parser(), DemotionRecord::getBrokerId)
            .ownedByBroker(DemotionRecord::getBrokerId);

    /** Why a broker is demoted, least severe first, except that any failure outranks a full disk. */
    public enum State {
        PROBATION(DemotionState.DEMOTION_STATE_PROBATION, "it has recovered and is on probation"),
        UNREACHABLE(DemotionState.DEMOTION_STATE_UNREACHABLE, "other brokers cannot reach its advertised address"),
        ISOLATED(DemotionState.DEMOTION_STATE_ISOLATED, "it and the other brokers cannot reach each other"),
        STALLED(DemotionState.DEMOTION_STATE_STALLED, "its storage is stalled"),
        DISK_FULL(DemotionState.DEMOTION_STATE_DISK_FULL, "its disk is full");

        private final DemotionState wire;
        private final String description;

        State(DemotionState wire, String description) {
            this.wire = wire;
            this.description = description;
        }

        /** The protobuf value. */
        public DemotionState wire() {
            return wire;
        }

        /** A clause about the broker, for messages. */
        public String description() {
            return description;
        }
    }

    /** The demotion of a broker; null if it has none. */
    public static @Nullable Demotion of(ClusterImage image, int brokerId) {
        return fromRow(image.rows(TABLE).get(brokerId));
    }

    /** All demotions by broker id. */
    public static SortedMap<Integer, Demotion> all(ClusterImage image) {
        SortedMap<Integer, Demotion> all = new TreeMap<>();
        image.rows(TABLE).forEach((brokerId, row) -> all.put(brokerId, requireNonNull(fromRow(row))));
        return all;
    }

    /** Decodes a row of the table; null without one. */
    public static @Nullable Demotion fromRow(@Nullable DemotionRecord row) {
        return row == null ? null : fromWire(row.getState(), row.getCount());
    }

    /** Decodes the protobuf fields; null if they name no state. */
    public static @Nullable Demotion fromWire(DemotionState wire, int count) {
        for (State state : State.values()) {
            if (state.wire == wire) {
                return new Demotion(state, count);
            }
        }
        return null;
    }

    /** The row that demotes this broker. */
    public DemotionRecord toRow(int brokerId) {
        return DemotionRecord.newBuilder()
                .setBrokerId(brokerId)
                .setState(state.wire)
                .setCount(count)
                .build();
    }

    /** Whether the failure persists. */
    public boolean isFailing() {
        return state != State.PROBATION;
    }

    /** Whether the broker still works as a follower. */
    public boolean canReplicate() {
        return state == State.PROBATION || state == State.UNREACHABLE;
    }
}
