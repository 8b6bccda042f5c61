// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Table;
import io.tidemark.v1.ChangeDrillRequest;
import io.tidemark.v1.CommandRecord.CommandCase;
import io.tidemark.v1.DrillAction;
import io.tidemark.v1.DrillRecord;
import io.tidemark.wire.ReservedNames;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The tables of leader-loss drills, and the command that changes them. */
public final class DrillCommands {
    /** At most one row, which is removed with its canary topic. */
    public static final Table<UUID, DrillRecord> TABLE =
            Table.of("drills", DrillRecord.parser(), DrillCommands::id).ownedByTopic(DrillCommands::id);

    /** Recent drills as they were prepared. A row outlives its canary topic, whose id must not be used again. */
    public static final Table<UUID, DrillRecord> USED_IDS =
            Table.of("used-drill-ids", DrillRecord.parser(), DrillCommands::id);

    static final CommandFamily FAMILY = CommandFamily.of(new CommandType<>(
                    ChangeDrill.class,
                    Caller.ADMIN,
                    FeatureLevel.DRILLS,
                    CommandCase.CHANGE_DRILL,
                    (command, entry) -> entry.setChangeDrill(ChangeDrillRequest.newBuilder()
                            .setAction(command.action())
                            .setDrillId(IdCodec.write(command.drillId()))
                            .setBrokerId(command.brokerId())
                            .setOutageMs(command.outageMs())
                            .setRack(command.rack())),
                    entry -> read(entry.getChangeDrill())))
            .withTables(TABLE, USED_IDS);

    private DrillCommands() {}

    /** One step of a drill; see {@link ChangeDrillRequest}. */
    public record ChangeDrill(DrillAction action, UUID drillId, int brokerId, int outageMs, String rack)
            implements ClusterCommand.Extension {

        @Override
        public int requiredLevel() {
            return rack.isEmpty() ? FeatureLevel.DRILLS : FeatureLevel.TWO_SITES;
        }

        /** The name of the drill's canary topic. */
        public String canaryTopic() {
            return ReservedNames.DRILL_PREFIX + drillId.toString().substring(24);
        }

        /** A row with the requested fields. */
        public DrillRecord.Builder toRow() {
            return DrillRecord.newBuilder()
                    .setDrillId(IdCodec.write(drillId))
                    .setBrokerId(brokerId)
                    .setOutageMs(outageMs);
        }
    }

    /** Decodes the command. */
    public static ChangeDrill read(ChangeDrillRequest request) throws MetadataFormatException {
        if (request.getAction() == DrillAction.UNRECOGNIZED) {
            throw new MetadataFormatException("drill action " + request.getActionValue() + " is unknown");
        }
        return new ChangeDrill(
                request.getAction(),
                IdCodec.read(request.getDrillId(), "drill id"),
                request.getBrokerId(),
                request.getOutageMs(),
                request.getRack());
    }

    /** The drill in progress; null if there is none. */
    public static @Nullable DrillRecord current(ClusterImage image) {
        Map<UUID, DrillRecord> rows = image.rows(TABLE);
        return rows.isEmpty() ? null : rows.values().iterator().next();
    }

    /** The broker epochs of the brokers that fail in a drill, by broker id. */
    public static SortedMap<Integer, Long> failing(DrillRecord drill) {
        SortedMap<Integer, Long> epochs = new TreeMap<>();
        epochs.put(drill.getBrokerId(), drill.getBrokerEpoch());
        for (int i = 0; i < drill.getOtherBrokerIdsCount(); i++) {
            epochs.put(drill.getOtherBrokerIds(i), drill.getOtherBrokerEpochs(i));
        }
        return epochs;
    }

    private static UUID id(DrillRecord row) {
        return IdCodec.rowKey(row.getDrillId());
    }
}
