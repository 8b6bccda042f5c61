// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import io.tidemark.engine.group.share.ShareTotals;
import io.tidemark.engine.observe.Metric;
import io.tidemark.engine.observe.Samples;
import io.tidemark.engine.request.share.ShareSample;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.DeadLetterProblem;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The metrics of the share groups in the partitions that a broker leads. */
public final class ShareSamples {
    private static final Comparator<ShareSample> BUSIEST_FIRST = Comparator.comparingInt(
                    (ShareSample sample) -> sample.acquired() + sample.awaitingDeadLetters())
            .reversed()
            .thenComparing(ShareSample::groupId)
            .thenComparing(ShareSample::key);

    private ShareSamples() {}

    /** Reports the {@code detailLimit} pairs of a group and a partition that have the most records in flight. */
    public static Samples of(List<ShareSample> all, int sessions, ClusterImage image, int detailLimit) {
        Samples out = new Samples();
        out.add(Metric.SHARE_SESSIONS, sessions);
        all.stream().sorted(BUSIEST_FIRST).limit(detailLimit).forEach(sample -> {
            TopicImage topic = image.topics().get(sample.key().topicId());
            if (topic != null && !topic.isDeleted()) {
                String group = sample.groupId();
                String partition = Integer.toString(sample.key().partition());
                out.add(Metric.SHARE_RECORDS_IN_FLIGHT, sample.acquired(), group, partition, topic.name());
                out.add(
                        Metric.SHARE_PENDING_DEAD_LETTERS,
                        sample.awaitingDeadLetters(),
                        group,
                        partition,
                        topic.name());
                for (ShareTotals.Kind kind : ShareTotals.Kind.values()) {
                    String outcome = kind.name().toLowerCase(Locale.ROOT);
                    out.add(Metric.SHARE_RECORDS, sample.totals().get(kind), group, outcome, partition, topic.name());
                }
            }
        });
        if (!all.isEmpty()) {
            out.add(Metric.SCRAPE_OMITTED, Math.max(0, all.size() - detailLimit), "share_partitions");
        }
        return out;
    }

    /** The series that alerts use. They do not end when a leader forgets an idle group. */
    public static Samples ofLosses(
            List<ShareSample> all, List<DeadLetterProblem> problems, ShareTotals unprocessed, int detailLimit) {
        Samples out = new Samples();
        for (ShareTotals.Kind kind : ShareTotals.UNPROCESSED) {
            out.add(
                    Metric.SHARE_UNPROCESSED_RECORDS,
                    unprocessed.get(kind),
                    kind.name().toLowerCase(Locale.ROOT));
        }
        Stream<String> waiting = all.stream()
                .filter(sample -> sample.awaitingDeadLetters() > 0
                        && !sample.deadLetterProblem().isEmpty())
                .map(ShareSample::groupId);
        Stream.concat(waiting, problems.stream().map(DeadLetterProblem::getGroupId))
                .distinct()
                .limit(Math.max(1, detailLimit))
                .forEach(group -> out.add(Metric.SHARE_DEAD_LETTERS_BLOCKED, 1, group));
        return out;
    }
}
