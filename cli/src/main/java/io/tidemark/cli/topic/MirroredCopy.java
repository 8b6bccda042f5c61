// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.BackupStatus;
import io.tidemark.wire.ReservedNames;
import java.util.List;
import java.util.Optional;

/** A link follows neither a deletion nor a rename. */
final class MirroredCopy {
    private MirroredCopy() {}

    /** The warning for a topic that is about to lose its name, if a link has reported that it copies it. */
    static Optional<String> warning(Admin admin, String topic) {
        try {
            List<BackupStatus> mirrored = admin.describeBackups().getStatusesList().stream()
                    .filter(BackupStatus::hasMirror)
                    .toList();
            if (mirrored.isEmpty()) {
                return Optional.empty();
            }
            return admin.describeTopics(List.of(topic)).stream()
                    // Its last receipt is from before a failback or resync set it aside, and that copy has moved on.
                    .filter(found -> !found.getStatus().getOwner().equals(ReservedNames.DIVERGED_OWNER))
                    .flatMap(found -> mirrored.stream()
                            .filter(status -> status.getTopicId().equals(found.getTopicId())))
                    .map(BackupStatus::getMirror)
                    .map(receipt -> "Cluster " + receipt.getClusterId() + " keeps its copy of " + topic
                            + " until you delete it there. If another topic takes this name, run 'tidemark mirror resync "
                            + receipt.getLink() + " --yes' there.")
                    .findFirst();
        } catch (TidemarkException e) {
            // The change needs no access to the receipts, and reports an unknown topic itself.
            return Optional.empty();
        }
    }
}
