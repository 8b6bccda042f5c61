// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.LogRepair;
import io.tidemark.engine.log.LogRepair.Range;
import io.tidemark.engine.log.LogRepair.Stamped;
import io.tidemark.engine.runtime.replica.LogRepairs;
import io.tidemark.engine.runtime.tier.TierService;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierTree;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRecord;
import java.util.List;
import java.util.Optional;

/** Reads a corrupt log's batches from the tier. Blocks. */
record UploadedBatches(TierService service) implements LogRepairs.Uploads {
    @Override
    public Optional<List<Stamped>> read(ClusterImage image, PartitionKey key, Range range) {
        TierRecord row = Tiers.of(image, key);
        TierContent content = row == null || row.getClosed() ? Tiers.emptyAt(0) : row.getContent();
        long fromOffset = Math.max(range.fromOffset(), content.getStartOffset());
        long toOffset = Math.min(range.toOffset(), content.getEndOffset());
        if (fromOffset >= toOffset) {
            return Optional.of(List.of());
        }
        try {
            TierTree tree = new TierTree(service.attached().store());
            return Optional.of(tree.batches(content, fromOffset, toOffset, LogRepair.MAX_BYTES).stream()
                    .map(each -> new Stamped(each.batch(), each.stamp()))
                    .toList());
        } catch (TierException failed) {
            return failed.kind() == TierException.Kind.UNAVAILABLE ? Optional.empty() : Optional.of(List.of());
        }
    }
}
