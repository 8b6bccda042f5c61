// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.CopyReports;
import io.tidemark.text.Times;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.MirrorReceipt;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.Retraction;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Warns of the mirrors, backups and brokers that would show retracted records. A mirror below feature level 12 cannot tell that itself. */
public final class LaggingCopies {
    private LaggingCopies() {}

    /** The mirrors and backups that lack any of these listed rows. */
    public static List<PlanWarning> of(Admin admin, List<Retraction> listed) {
        Map<ByteString, String> names = new HashMap<>();
        Map<ByteString, Long> retractedMs = new HashMap<>();
        listed.stream().filter(row -> !row.getReinstated()).forEach(row -> {
            names.put(row.getTopicId(), row.getTopic());
            retractedMs.merge(row.getTopicId(), row.getTimeMs(), Math::max);
        });
        DescribeBackupsResponse recorded =
                names.isEmpty() ? DescribeBackupsResponse.getDefaultInstance() : recorded(admin);
        return Stream.concat(mirrors(recorded, names).stream(), backups(recorded, names, retractedMs).stream())
                .toList();
    }

    /** What backups and mirrors have reported; nothing for a user who may not describe the cluster. */
    static DescribeBackupsResponse recorded(Admin admin) {
        try {
            return admin.describeBackups();
        } catch (TidemarkException e) {
            if (e.code() == ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
                return DescribeBackupsResponse.getDefaultInstance();
            }
            throw e;
        }
    }

    static List<PlanWarning> brokers(List<Integer> fenced) {
        List<String> ids = fenced.stream().map(String::valueOf).toList();
        return ids.isEmpty()
                ? List.of()
                : List.of(WarningCode.RETRACTION_UNCONFIRMED.of(
                        ids,
                        "Fenced broker " + Names.brief(ids) + " has not confirmed the retraction. If it still runs and"
                                + " consumers can reach it, it delivers the records until it has the metadata; stop it."
                                + " A stopped broker hides them when it starts."));
    }

    /** A note on the backups of topics whose retraction was just made, so that none can have it yet. */
    static List<PlanWarning> nextBackups(DescribeBackupsResponse recorded, Map<ByteString, String> topics) {
        Set<String> names = recorded.getStatusesList().stream()
                .filter(status -> CopyReports.oldestBackupMs(status) < Long.MAX_VALUE)
                .flatMap(status -> Stream.ofNullable(topics.get(status.getTopicId())))
                .collect(Collectors.toCollection(TreeSet::new));
        return names.isEmpty()
                ? List.of()
                : List.of(WarningCode.RETRACTION_NOT_BACKED_UP.of(
                        names,
                        "The backup of " + Names.brief(names)
                                + " gets the retraction at its next run or, with --follow, its next"
                                + " commit. 'tidemark topic retractions' warns until then."));
    }

    /** Of the topics with a backup that ends before a retraction's time. Both maps are by topic id. */
    static List<PlanWarning> backups(
            DescribeBackupsResponse recorded, Map<ByteString, String> topics, Map<ByteString, Long> retractedMs) {
        Set<String> behind = new TreeSet<>();
        long oldestMs = Long.MAX_VALUE;
        for (BackupStatus status : recorded.getStatusesList()) {
            long timeMs = retractedMs.getOrDefault(status.getTopicId(), 0L);
            long untilMs = CopyReports.oldestBackupMs(status);
            if (untilMs < timeMs) {
                behind.add(topics.get(status.getTopicId()));
                oldestMs = Math.min(oldestMs, untilMs);
            }
        }
        return behind.isEmpty()
                ? List.of()
                : List.of(
                        WarningCode.RETRACTION_NOT_BACKED_UP.of(
                                behind,
                                "A backup of " + Names.brief(behind) + " was last reported as of "
                                        + Times.format(oldestMs)
                                        + ", before the retraction. A restore in a cluster without these topics or their mirrors can"
                                        + " show the records. Run the backup again, unless it runs with --follow, which stores the retraction at its next commit."));
    }

    /** {@code topics} has names by id. */
    static List<PlanWarning> mirrors(DescribeBackupsResponse recorded, Map<ByteString, String> topics) {
        Map<String, Set<String>> byLink = new TreeMap<>();
        for (BackupStatus status : recorded.getStatusesList()) {
            MirrorReceipt receipt = status.getShowingMirror();
            String topic = topics.get(status.getTopicId());
            if (topic != null
                    && CopyReports.showingMirror(status, recorded.getWallTimeMs())
                            .isPresent()) {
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
