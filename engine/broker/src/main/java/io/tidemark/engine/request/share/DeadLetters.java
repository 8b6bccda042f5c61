// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import static io.tidemark.v1.ShareRecordState.SHARE_RECORD_STATE_EXHAUSTED;
import static io.tidemark.v1.ShareRecordState.SHARE_RECORD_STATE_REJECTED;

import io.tidemark.engine.group.share.SharePartition;
import io.tidemark.engine.group.share.ShareSettings.DeadLetterTopic;
import io.tidemark.engine.group.share.ShareTotals;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.WireIds;
import io.tidemark.engine.request.share.DeadLetterBatch.Letter;
import io.tidemark.engine.transaction.Results;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.security.FairShare;
import io.tidemark.v1.Acks;
import io.tidemark.v1.DeadLetterAuthor;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchPartition;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.Isolation;
import io.tidemark.v1.ProduceRequest;
import io.tidemark.v1.Record;
import io.tidemark.v1.ShareRange;
import io.tidemark.v1.TransactionCall;
import io.tidemark.v1.TransactionResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the dead letters of one share-partition, one batch at a time. A record's dead letter follows the commit of its rejection, and
 * the record is finished after that, so a leader change can duplicate a letter but not lose it. A record waits for as long as its
 * letter cannot be written, whatever the cause, unless the group no longer has a dead-letter topic.
 */
final class DeadLetters {
    private static final Logger LOG = LoggerFactory.getLogger(DeadLetters.class);

    /** The cluster's default may be compaction, which refuses letters without a key and keeps only the last for each key. */
    private static final Map<String, String> CREATED_CONFIGS =
            Map.of(DeadLetterObstacles.ENABLE, "true", "cleanup.policy", "delete");

    /** Leaves room for the headers of a letter, and for a record that was compressed in its source. */
    private static final Map<String, String> DEFAULT_CONFIGS =
            Map.of("cleanup.policy", "delete", "max.message.bytes", String.valueOf(TopicConfigs.batchLimitBytes(0)));

    private static final int LETTERS_MAX = 256;
    private static final int LETTER_BYTES = 1_536;
    private static final int READ_BYTES = 256 << 10;
    private static final int WRITE_TIMEOUT_MS = 5_000;
    private static final long ATTEMPT_MS = 10_000;
    private static final long PAUSE_MAX_MS = 1_000;

    private final ShareParts parts;
    private final PeerCalls peers;
    private final FetchRequests reads;
    private final ShareId id;
    private final String user;
    private final Attempts attempts;
    private final MemoryPool.Lease lease;
    private FetchRequests.Fetch read = () -> {};
    private String problem = "";

    /** Whose produce quota the current batch uses, and who creates a topic that the group names; null for the cluster itself. */
    private @Nullable RequestContext payer;

    /** Letters below this offset are written one at a time, because the topic has refused one of them. */
    private long suspectEndOffset;

    /** Letters below this offset wait for the next round, so that one that the topic refuses holds up no other. */
    private long refusedEndOffset;

    /** Whether the log has deleted the records that the current batch should copy. */
    private boolean lacksCopies;

    /** {@code user} pays for the letters in a default topic. */
    DeadLetters(ShareParts parts, PeerCalls peers, FetchRequests reads, ShareId id, String user, Runnable onProgress) {
        this.user = user;
        this.parts = parts;
        this.peers = peers;
        this.reads = reads;
        this.id = id;
        this.attempts = new Attempts(parts, ATTEMPT_MS, PAUSE_MAX_MS, onProgress);
        this.lease = parts.path().memory().open().lease(RequestContext.LOCAL.peer());
    }

    String problem() {
        return problem;
    }

    void stop() {
        attempts.abandon();
        release();
    }

    private void release() {
        read.close();
        read = () -> {};
        lease.release();
    }

    /** Starts the next batch, if one is due. */
    void proceed(SharePartition partition, List<ShareRange> committed, @Nullable DeadLetterTopic config) {
        List<Letter> letters = attempts.mayStart() ? due(partition, committed) : List.of();
        if (letters.isEmpty()) {
            refusedEndOffset = attempts.mayStart() ? 0 : refusedEndOffset;
            return;
        }
        stop();
        lacksCopies = false;
        if (config == null) {
            problem = "";
            finish(partition, letters, ShareTotals.Kind.DEAD_LETTER_DROPPED);
            return;
        }
        payer = payerOf(config);
        TopicImage source = parts.image().topics().get(id.key().topicId());
        TopicImage target = source == null ? null : parts.image().topic(config.nameFor(source.name()));
        String obstacle = source == null ? null : obstacle(config, source, target);
        if (obstacle != null) {
            report("dead letters are waiting: " + obstacle);
            attempts.pause();
        } else if (payer != null && parts.path().quotas().produce().throttleMs(payer) > 0) {
            // Without a warning in the log, since a limited user gets here after every batch.
            problem = "dead letters are waiting for the produce quota of " + payer.principal();
        } else if (source != null && target != null && lease.tryHold((long) LETTER_BYTES * letters.size())) {
            DeadLetterBatch batch =
                    new DeadLetterBatch(id, source.name(), parts.topics().maxMessageBytes(target), config.isDefault());
            if (config.copiesRecords()) {
                copy(partition, letters, batch, target);
            } else {
                write(partition, fill(batch, letters, Map.of()), batch, target);
            }
        }
    }

    private @Nullable RequestContext payerOf(DeadLetterTopic config) {
        if (config.isDefault() && !user.equals(FairShare.EXEMPT)) {
            return DeadLetterObstacles.contextOf(
                    DeadLetterAuthor.newBuilder().setUser(user).build());
        }
        List<DeadLetterAuthor> authors = config.authors();
        return authors.isEmpty() ? null : DeadLetterObstacles.contextOf(authors.get(authors.size() - 1));
    }

    private List<Letter> due(SharePartition partition, List<ShareRange> committed) {
        List<Letter> letters = new ArrayList<>();
        for (ShareRange range : committed) {
            boolean isRejected = range.getState() == SHARE_RECORD_STATE_REJECTED;
            if (isRejected || range.getState() == SHARE_RECORD_STATE_EXHAUSTED) {
                LongStream.range(range.getFirstOffset(), range.getEndOffset())
                        .filter(offset -> offset >= refusedEndOffset && partition.awaitsDeadLetter(offset))
                        .limit(LETTERS_MAX - letters.size())
                        .forEach(offset -> letters.add(new Letter(offset, isRejected, range.getDeliveryCount())));
            }
        }
        return !letters.isEmpty() && letters.get(0).offset() < suspectEndOffset ? letters.subList(0, 1) : letters;
    }

    private @Nullable String obstacle(DeadLetterTopic config, TopicImage source, @Nullable TopicImage target) {
        DeadLetterObstacles obstacles = new DeadLetterObstacles(parts, true);
        String name = config.nameFor(source.name());
        String obstacle =
                config.isDefault() ? obstacles.findInDefault(name) : obstacles.find(config, List.of(source.name()));
        if (obstacle != null || target != null) {
            return obstacle;
        }
        RequestContext creator = payer == null || config.isDefault() ? RequestContext.LOCAL : payer;
        return "topic \"" + name + "\" "
                + parts.creation().request(creator, name, config.isDefault() ? DEFAULT_CONFIGS : CREATED_CONFIGS);
    }

    /** A record that is gone or corrupt gets a letter without a copy. */
    private void copy(SharePartition partition, List<Letter> letters, DeadLetterBatch batch, TopicImage target) {
        long first = letters.get(0).offset();
        Consumer<FetchedPartition> done = attempts.start(result -> {
            long endOffset =
                    switch (result.getError()) {
                        case ERROR_CODE_UNSPECIFIED -> result.getNextOffset();
                        case ERROR_CODE_OFFSET_OUT_OF_RANGE -> result.getLogStartOffset();
                        case ERROR_CODE_CORRUPT_BATCH, ERROR_CODE_BATCH_TOO_LARGE, ERROR_CODE_UNKNOWN_SERVER_ERROR ->
                            first + 1;
                        default -> first;
                    };
            if (endOffset <= first) {
                release();
                return false;
            }
            lacksCopies = result.getError() == ErrorCode.ERROR_CODE_OFFSET_OUT_OF_RANGE;
            Map<Long, Record> sources = new HashMap<>();
            result.getRecordsList().forEach(record -> sources.put(record.getOffset(), record));
            write(
                    partition,
                    fill(
                            batch,
                            letters.stream()
                                    .filter(letter -> letter.offset() < endOffset)
                                    .toList(),
                            sources),
                    batch,
                    target);
            return true;
        });
        FetchRequest request = FetchRequest.newBuilder()
                .setMaxBytes(READ_BYTES)
                .setDecodeRecords(true)
                .setIsolation(Isolation.ISOLATION_READ_UNCOMMITTED)
                .addPartitions(FetchPartition.newBuilder()
                        .setTopicId(WireIds.toWire(id.key().topicId()))
                        .setPartition(id.key().partition())
                        .setFetchOffset(first))
                .build();
        read = reads.fetch(
                RequestContext.LOCAL,
                request,
                ShareParts.responder(
                        response -> done.accept(response.getPartitions(0)),
                        refusal -> done.accept(FetchedPartition.newBuilder()
                                .setError(refusal.error())
                                .build())));
    }

    /** Returns the letters that fit. */
    private static List<Letter> fill(DeadLetterBatch batch, List<Letter> letters, Map<Long, Record> sources) {
        int count = 0;
        while (count < letters.size()
                && batch.add(letters.get(count), sources.get(letters.get(count).offset()))) {
            count++;
        }
        return letters.subList(0, count);
    }

    private void write(SharePartition partition, List<Letter> letters, DeadLetterBatch batch, TopicImage target) {
        int number = id.key().partition() % target.partitions().size();
        ProduceRequest.Builder request = ProduceRequest.newBuilder()
                .setTopicId(WireIds.toWire(target.topicId()))
                .setPartition(number)
                .setAcks(Acks.ACKS_ALL)
                .setTimeoutMs(WRITE_TIMEOUT_MS)
                .addAllRecords(batch.records());
        int bytes = request.build().getSerializedSize();
        peers.send(
                target.partitions().get(number).leader(),
                TransactionCall.newBuilder().setDeadLetters(request).build(),
                attempts.start(result -> {
                    if (payer != null) {
                        parts.path().quotas().produce().charge(payer, Results.isOk(result) ? bytes : 0);
                    }
                    return onWritten(partition, letters, target.name(), result);
                }));
    }

    private boolean onWritten(SharePartition partition, List<Letter> letters, String topic, TransactionResult result) {
        release();
        String cause = "topic \"" + topic + "\": " + result.getErrorMessage();
        switch (result.getError()) {
            case ERROR_CODE_UNSPECIFIED -> {
                problem = refusedEndOffset > 0 ? problem : "";
                finish(partition, letters, ShareTotals.Kind.DEAD_LETTER_WRITTEN);
                partition.totals().add(ShareTotals.Kind.LOST_TO_RETENTION, lacksCopies ? letters.size() : 0);
            }
            case ERROR_CODE_INVALID_RECORD, ERROR_CODE_BATCH_TOO_LARGE -> {
                if (letters.size() > 1) {
                    suspectEndOffset = letters.get(letters.size() - 1).offset() + 1;
                } else {
                    onRefused(letters.get(0).offset(), topic, result.getErrorMessage());
                    return false;
                }
            }
            default -> {
                report("dead letters are waiting for " + cause);
                return false;
            }
        }
        return true;
    }

    /** Only the first refusal of a round is reported, so that the report stays the same. */
    private void onRefused(long offset, String topic, String reason) {
        if (refusedEndOffset == 0) {
            report("dead letters are waiting: topic \"" + topic + "\" refuses the letter of offset " + offset + ": "
                    + reason + "; change its cleanup.policy or its limits");
        }
        refusedEndOffset = offset + 1;
    }

    private static void finish(SharePartition partition, List<Letter> letters, ShareTotals.Kind outcome) {
        letters.forEach(letter -> partition.onDeadLetterDone(letter.offset()));
        partition.totals().add(outcome, letters.size());
    }

    private void report(String found) {
        if (!found.equals(problem)) {
            LOG.warn("Share group {} in {}: {}", id.groupId(), id.key(), found);
        }
        problem = found;
    }
}
