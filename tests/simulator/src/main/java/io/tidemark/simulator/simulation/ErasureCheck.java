// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierTree;
import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import io.tidemark.simulator.simulation.RetractionLedger.RecordId;
import io.tidemark.simulator.simulation.RetractionLedger.Selection;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.TierExtent;
import io.tidemark.v1.TierRecord;
import io.tidemark.wire.ErasedCopies;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Searches every disk and the tier for an erasure's records once the controller has confirmed it, and again at the end of a run. */
final class ErasureCheck {
    private static final String GONE = "E1 no replica or object has the records of a confirmed erasure";

    private final Stage stage;
    private final RetractionLedger ledger;
    private final @Nullable SimTier tier;
    private final Set<String> checked = new HashSet<>();

    ErasureCheck(Stage stage, RetractionLedger ledger, @Nullable SimTier tier) {
        this.stage = stage;
        this.ledger = ledger;
        this.tier = tier;
    }

    void watch() {
        ClusterImage image = stage.quorum().image();
        for (Selection each : ledger.erasures()) {
            BackupStatus status = image.rows(BackupCommands.TABLE)
                    .getOrDefault(each.key().topicId(), BackupStatus.getDefaultInstance());
            long confirmedMs = ErasedCopies.named(status, ErasedCopies.REPLICAS).getErasedUntilMs();
            if (confirmedMs >= Objects.requireNonNull(each.rowIn(image)).getTimeMs()
                    && checked.add(each.request().getId())) {
                stage.world().reached("retraction: an erasure is confirmed");
                search(each, Tiers.row(image.rows(Tiers.TABLE), each.key()));
            }
        }
    }

    void searchAgain() {
        checked.clear();
        watch();
    }

    private void search(Selection erasure, TierRecord row) {
        try {
            for (Machine machine : stage.machines()) {
                PartitionLog log = machine.disk().log(erasure.key());
                if (log != null) {
                    log.scan(0, batch -> require(erasure, batch, "the disk of broker " + machine.node()));
                }
            }
            if (tier != null) {
                TierTree tree = new TierTree(tier.store);
                tree.forEachObject(tree.extents(row.getContent()), 0, object -> {
                    for (TierExtent block : tree.children(object, 0)) {
                        tree.block(block).batches().forEach(each -> require(erasure, each.batch(), object.getKey()));
                    }
                    return true;
                });
            }
        } catch (IOException | TierException unreadable) {
            stage.world().reached("retraction: a copy cannot be searched");
        }
    }

    private void require(Selection erasure, ByteBuffer batch, String place) {
        for (RecordView record : BatchRecords.of(batch.duplicate())) {
            if (erasure.records().contains(new RecordId(RecordBatch.leaderEpoch(batch), record.offset()))) {
                stage.world().violated(GONE, place + " has offset " + record.offset() + " of " + erasure.key());
            }
        }
    }
}
