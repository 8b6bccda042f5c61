// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ControllerTerms;
import io.tidemark.metadata.image.Retractions;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchPartition;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.RetractedSpans;
import io.tidemark.wire.RetractionParts;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the backups, restores and mirrors that know no retractions, and would show retracted records. It also refuses those of level 12 the topics
 * whose retractions they cannot store. Thread-safe.
 *
 * <p>A mirror of level 12 lacks that flag too. It differs from older ones only in returning the cluster's position as {@code copied_at},
 * once a response has given it one. So a mirror without a position gets a few responses that have no new records, and then the refusal.
 */
final class OlderCopiers {
    /** A node of level 12 reads its own cluster's copies with this client id, and without a position. */
    private static final String OWN_NODE = "mirror-control";

    /** Of every {@code CYCLE} responses, the first {@code OFFERS} get the position, because a mirror may drop a response. */
    private static final int OFFERS = 3;

    private static final int CYCLE = 32;
    private static final int READERS_MAX = 20_000;

    private final Supplier<ClusterImage> image;
    private final Map<Reader, Progress> readers = new LinkedHashMap<>(16, 0.75f, true);

    /** How much a transfer may read. */
    enum Allowance {
        ALL,
        ONE_BATCH,
        NO_RECORDS
    }

    /**
     * @param refusal null if the transfer is served
     * @param onServed runs when a response has no error, and so has the position
     */
    record Verdict(Allowance allowance, @Nullable Refusal refusal, Runnable onServed) {
        static final Verdict SERVED = new Verdict(Allowance.ALL, null);

        Verdict(Allowance allowance, @Nullable Refusal refusal) {
            this(allowance, refusal, () -> {});
        }
    }

    private record Reader(String peer, UUID topicId, int partition) {}

    /** The highest offset that a reader has asked for, and how many offers and refusals it has had there. */
    private record Progress(long offset, int repeats) {}

    OlderCopiers(Supplier<ClusterImage> image) {
        this.image = image;
    }

    Verdict judge(RequestContext context, FetchRequest request, FetchPartition wanted, TopicImage topic) {
        if (request.getRetractionFormat() >= RetractedSpans.FORMAT) {
            return Verdict.SERVED;
        } else if (needsLatestFormat(topic)) {
            return refuse(
                    // After an access error, a backup completes its other topics and then fails.
                    wanted.getTopic().isEmpty() || topic.state() == TopicState.TOPIC_STATE_RESTORING
                            ? ErrorCode.ERROR_CODE_INVALID_REQUEST
                            : ErrorCode.ERROR_CODE_NOT_AUTHORIZED,
                    "topic " + topic.name()
                            + " has retractions that release 0.5.0 and earlier cannot store, so it is not"
                            + " being copied; upgrade this backup tool or the mirror's cluster (no ACL is missing)");
        } else if (request.getKnowsRetractions()) {
            return Verdict.SERVED;
        } else if (topic.state() == TopicState.TOPIC_STATE_RESTORING) {
            // Its imports look like any others, but it reads them back before it opens the topic.
            return refuse(
                    ErrorCode.ERROR_CODE_INVALID_REQUEST,
                    "this backup tool is older than 0.5.0, and could restore retracted records; delete the unfinished topic "
                            + topic.name() + ", upgrade the tool, and restore again");
        }
        // Only a mirror's copier sends no name.
        return wanted.getTopic().isEmpty() ? judgeMirror(context, wanted, topic) : judgeBackup(topic);
    }

    /** An older restore has not seen such rows of the original. A topic can also become compacted after its retraction. */
    private boolean needsLatestFormat(TopicImage topic) {
        ClusterImage now = image.get();
        Stream<UUID> originals = topic.state() == TopicState.TOPIC_STATE_RESTORING
                ? topic.status().getOriginsList().stream()
                        .filter(origin -> origin.getTopicId().size() == 2 * Long.BYTES)
                        .map(origin -> Uuids.of(origin.getTopicId()))
                : Stream.empty();
        return Retractions.format(now) != 0
                && Stream.concat(Stream.of(topic.topicId()), originals)
                        .flatMap(topicId -> Retractions.of(now, topicId).stream())
                        .filter(RetractionParts::isInForce)
                        .anyMatch(row -> row.getFormat() != 0 || TopicConfigs.isCompacted(now, topic.topicId()));
    }

    /** After an access error, the tool completes its other topics and then fails. */
    private Verdict judgeBackup(TopicImage topic) {
        return Retractions.of(image.get(), topic.topicId()).stream().anyMatch(RetractionParts::isInForce)
                ? refuse(
                        ErrorCode.ERROR_CODE_NOT_AUTHORIZED,
                        "topic " + topic.name()
                                + " has retracted records, which this backup tool is too old to keep hidden,"
                                + " so the topic is not being backed up; upgrade the tool (no ACL is missing)")
                : Verdict.SERVED;
    }

    /** Any record may be retracted after it was copied, so this does not wait for a retraction. */
    private Verdict judgeMirror(RequestContext context, FetchPartition wanted, TopicImage topic) {
        if (wanted.hasCopiedAt() || context.clientId().equals(OWN_NODE)) {
            return Verdict.SERVED;
        }
        if (new ControllerTerms(image.get()).last() == null) {
            // The cluster has no position to offer until its controller's first command.
            return new Verdict(Allowance.NO_RECORDS, null);
        }
        long offset = wanted.getFetchOffset();
        Reader reader = new Reader(context.peer(), topic.topicId(), wanted.getPartition());
        Progress progress = advance(reader, offset);
        if (offset < progress.offset()) {
            // A mirror that was upgraded to level 12 takes the position only after it has compared a batch that it has.
            return new Verdict(Allowance.ONE_BATCH, null);
        }
        if (progress.repeats() < OFFERS) {
            return new Verdict(Allowance.NO_RECORDS, null, () -> count(reader));
        }
        count(reader);
        return refuse(
                ErrorCode.ERROR_CODE_INVALID_REQUEST,
                "the source refuses a mirror older than 0.5.0, which would show retracted records;"
                        + " upgrade the mirror's cluster to the source's release, and the link continues");
    }

    private synchronized void count(Reader reader) {
        readers.computeIfPresent(reader, (same, known) -> new Progress(known.offset(), (known.repeats() + 1) % CYCLE));
    }

    private synchronized Progress advance(Reader reader, long offset) {
        Progress progress =
                readers.merge(reader, new Progress(offset, 0), (known, next) -> offset > known.offset() ? next : known);
        if (readers.size() > READERS_MAX) {
            readers.remove(readers.keySet().iterator().next());
        }
        return progress;
    }

    private static Verdict refuse(ErrorCode error, String message) {
        return new Verdict(Allowance.NO_RECORDS, new Refusal(error, message));
    }
}
