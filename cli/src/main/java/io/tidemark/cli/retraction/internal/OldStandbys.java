// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction.internal;

import com.google.protobuf.ByteString;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.text.internal.Names;
import io.tidemark.text.internal.WarningCode;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.MirrorReceipt;
import io.tidemark.v1.PlanWarning;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Warns of mirrors that cannot hide retracted records. Release 0.4.0 does not know of them, so only its source can tell. */
final class OldStandbys {
    /** A link reports every minute while it copies, and never that it was deleted. */
    private static final long SILENCE_MAX_MS = 7 * 86_400_000L;

    private OldStandbys() {}

    /** {@code topics} has names by id. A user who may not describe the cluster gets no warnings. */
    static List<PlanWarning> warnings(Admin admin, Map<ByteString, String> topics) {
        try {
            return topics.isEmpty() ? List.of() : warnings(admin.describeBackups(), topics);
        } catch (TidemarkException e) {
            if (e.code() == ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
                return List.of();
            }
            throw e;
        }
    }

    static List<PlanWarning> warnings(DescribeBackupsResponse recorded, Map<ByteString, String> topics) {
        Map<String, Set<String>> byLink = new TreeMap<>();
        for (BackupStatus status : recorded.getStatusesList()) {
            MirrorReceipt receipt = status.getShowingMirror();
            String topic = topics.get(status.getTopicId());
            if (topic != null
                    && status.hasShowingMirror()
                    && recorded.getWallTimeMs() - receipt.getTimeMs() < SILENCE_MAX_MS) {
                byLink.computeIfAbsent(
                                receipt.getLink() + " of cluster " + receipt.getClusterId(), link -> new TreeSet<>())
                        .add(topic);
            }
        }
        return byLink.entrySet().stream()
                .map(
                        link -> WarningCode.RETRACTIONS_DIFFER.of(
                                link.getValue(),
                                "Mirror " + link.getKey() + " shows the retracted records of "
                                        + Names.brief(link.getValue())
                                        + ", also after a switch. Upgrade that cluster, and run 'tidemark features upgrade' there."))
                .toList();
    }
}
