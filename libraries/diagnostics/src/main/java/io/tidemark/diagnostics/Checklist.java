// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.diagnostics.TopicSafety.Answer;
import io.tidemark.diagnostics.TopicSafety.Drill;
import io.tidemark.diagnostics.TopicSafety.DrillTimes;
import io.tidemark.diagnostics.TopicSafety.Failure;
import io.tidemark.diagnostics.TopicSafety.Point;
import io.tidemark.diagnostics.TopicSafety.Verdict;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.RestoreDrillResult;
import io.tidemark.v1.TopicDescription;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Derives a topic's {@link TopicSafety}. A topic is as safe as its weakest partition. Pure.
 *
 * @param findings the findings about this topic
 * @param recorded its recorded backup, mirror and drills
 */
record Checklist(
        TopicDescription topic, List<Finding> findings, BackupStatus recorded, ReplicaSafety replicas, long nowMs) {
    static final Duration DRILL_MAX_AGE = Duration.ofDays(90);

    private static final Answer NOT_RECORDED =
            new Answer(Verdict.UNKNOWN, "the cluster keeps no such record of this topic");

    TopicSafety answer() {
        return answer(withAcks(weakest(replicas::rack)), site());
    }

    /** For a cluster across two sites, whose racks are its sites. A mirror or a backup may still be the better protection. */
    TopicSafety answer(SiteSafety sites) {
        Answer within = withAcks(sites.of(topic));
        Answer beyond = site();
        if (beyond.verdict().compareTo(within.verdict()) < 0 && beyond.verdict() != Verdict.UNKNOWN) {
            return answer(
                    within, new Answer(beyond.verdict(), beyond.reason() + "; within the cluster, " + within.reason()));
        }
        return answer(
                within,
                mirror().verdict() == Verdict.YES
                        ? within
                        : new Answer(within.verdict(), within.reason() + "; a lost cluster is not covered"));
    }

    private TopicSafety answer(Answer rack, Answer site) {
        Map<Drill, DrillTimes> drills = new EnumMap<>(Drill.class);
        drills.put(Drill.LEADER_LOSS, times(recorded.getLeaderLossDrill()));
        drills.put(Drill.FAILOVER, times(recorded.getFailoverDrill()));
        drills.put(Drill.RESTORE, times(recorded.getDrill()));

        Map<Failure, Answer> survives = new EnumMap<>(Failure.class);
        survives.put(Failure.DISK, withAcks(weakest(replicas::disk)));
        survives.put(Failure.BROKER, withAcks(weakest(replicas::broker)));
        survives.put(Failure.RACK, rack);
        survives.put(Failure.SITE, site);
        survives.put(Failure.BAD_WRITE, backup());

        Map<Point, Answer> points = new EnumMap<>(Point.class);
        points.put(Point.FAILURE_BOUNDARY, boundary(survives));
        points.put(Point.PLACEMENT, weakest(replicas::placement));
        points.put(Point.DURABILITY_POLICY, policy());
        points.put(Point.SAFETY_MARGIN, weakest(replicas::margin));
        points.put(Point.LEADER_LOSS, drill(Drill.LEADER_LOSS, recorded.getLeaderLossDrill()));
        points.put(Point.SECOND_CLUSTER, rehearsed(mirror(), drill(Drill.FAILOVER, recorded.getFailoverDrill())));
        points.put(Point.INDEPENDENT_RECOVERY, rehearsed(recovery(), drill(Drill.RESTORE, recorded.getDrill())));
        return new TopicSafety(topic.getName(), survives, points, drills);
    }

    private Answer weakest(Function<PartitionRecord, Answer> check) {
        if (replicas.quorum().isDown()) {
            return new Answer(Verdict.UNKNOWN, "the metadata is stale while the quorum is down");
        }
        return topic.getPartitionsList().stream()
                .map(check)
                .max(Comparator.comparing(Answer::verdict))
                .orElse(NOT_RECORDED);
    }

    private Answer withAcks(Answer answer) {
        return answer.verdict() == Verdict.YES
                ? found(Verdict.PARTLY, FindingCode.TOPIC_WRITTEN_WITHOUT_ACKS_ALL)
                        .orElse(answer)
                : answer;
    }

    private Answer policy() {
        return found(
                        Verdict.NO,
                        FindingCode.TOPIC_SINGLE_REPLICA,
                        FindingCode.TOPIC_MIN_ISR_ONE,
                        FindingCode.TOPIC_UNCLEAN_ELECTION_ENABLED,
                        FindingCode.TOPIC_WRITTEN_WITHOUT_ACKS_ALL)
                .or(() -> found(Verdict.PARTLY, FindingCode.TOPIC_MIN_ISR_ALL, FindingCode.TOPIC_MIN_RACKS_ALL))
                .or(() -> found(Verdict.YES, FindingCode.TOPIC_FAULT_TOLERANCE))
                .orElse(NOT_RECORDED);
    }

    private Answer mirror() {
        return found(Verdict.YES, FindingCode.TOPIC_SURVIVES_SITE_LOSS)
                .or(() -> found(Verdict.NO, FindingCode.TOPIC_NOT_MIRRORED))
                .or(() -> found(Verdict.PARTLY, FindingCode.TOPIC_MIRROR_BEHIND))
                .orElse(NOT_RECORDED);
    }

    private Answer site() {
        return mirror().verdict() == Verdict.NO && recorded.getRestorableUntilMs() > 0
                ? new Answer(
                        Verdict.PARTLY, "only up to its last backup, and only if the repository is at another site")
                : mirror();
    }

    private Answer backup() {
        Verdict doubtful = recorded.getRestorableUntilMs() > 0 ? Verdict.PARTLY : Verdict.NO;
        return found(doubtful, FindingCode.TOPIC_NO_RECENT_BACKUP, FindingCode.TOPIC_RESTORE_DRILL_FAILED)
                .or(() -> found(Verdict.YES, FindingCode.TOPIC_BACKED_UP))
                .orElse(NOT_RECORDED);
    }

    /** A cluster that survives a bad write still has its groups; one that is rebuilt from the backup needs theirs. */
    private Answer recovery() {
        return backup().verdict() == Verdict.YES
                ? found(Verdict.PARTLY, FindingCode.TOPIC_BACKUP_LACKS_GROUPS).orElseGet(this::backup)
                : backup();
    }

    private static Answer boundary(Map<Failure, Answer> survives) {
        List<String> covered = survives.entrySet().stream()
                .filter(entry -> entry.getValue().verdict() == Verdict.YES)
                .map(entry -> entry.getKey().label())
                .toList();
        if (covered.isEmpty()) {
            Verdict best = survives.values().stream()
                    .map(Answer::verdict)
                    .min(Comparator.naturalOrder())
                    .orElseThrow();
            return new Answer(best, "is not known to fully survive any of the five failures");
        }
        return new Answer(
                covered.size() == survives.size() ? Verdict.YES : Verdict.PARTLY,
                "fully survives " + covered.size() + " of the five failures: " + String.join(", ", covered));
    }

    private Answer drill(Drill kind, RestoreDrillResult last) {
        String command = "'tidemark drill " + kind.label() + "'";
        if (last.getTimeMs() == 0) {
            return new Answer(Verdict.NO, "no run of " + command + " is recorded");
        }
        Instant time = Instant.ofEpochMilli(last.getTimeMs());
        if (!last.getPassed()) {
            return new Answer(Verdict.NO, command + " failed at " + time);
        }
        return nowMs - last.getTimeMs() > DRILL_MAX_AGE.toMillis()
                ? new Answer(Verdict.PARTLY, command + " last ran more than " + DRILL_MAX_AGE.toDays() + " days ago")
                : new Answer(
                        Verdict.YES,
                        command + " passed at " + time + " with a recovery time of " + last.getRecoveryTimeMs()
                                + " ms");
    }

    private static Answer rehearsed(Answer protection, Answer drill) {
        return protection.verdict() == Verdict.YES
                ? new Answer(
                        drill.verdict() == Verdict.YES ? Verdict.YES : Verdict.PARTLY,
                        protection.reason() + "; " + drill.reason())
                : protection;
    }

    private static DrillTimes times(RestoreDrillResult last) {
        long passedMs = last.getPassed() ? last.getTimeMs() : last.getLastPassedMs();
        return last.getTimeMs() == 0
                ? DrillTimes.NEVER
                : new DrillTimes(last.getTimeMs(), passedMs == 0 ? null : passedMs);
    }

    private Optional<Answer> found(Verdict verdict, FindingCode... codes) {
        List<FindingCode> wanted = List.of(codes);
        return findings.stream()
                .filter(finding -> wanted.contains(finding.code()))
                .findFirst()
                .map(finding -> new Answer(verdict, finding.message()));
    }
}
