// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import com.google.protobuf.ByteString;
import io.tidemark.engine.group.share.Claim;
import io.tidemark.engine.group.share.ReadBatch;
import io.tidemark.engine.group.share.SharePartition;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.Responder;
import io.tidemark.engine.request.WireIds;
import io.tidemark.record.Batches;
import io.tidemark.record.RecordBatch;
import io.tidemark.v1.AcquiredRecords;
import io.tidemark.v1.FetchPartition;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.Isolation;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.ShareFetchedPartition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One read of a share-partition for a fetch. It goes through {@link FetchRequests}, so the caller's permission, the fetch budget and a
 * mirror's cut apply as for a consumer. Records are locked only once they are in memory.
 */
final class ShareRead {
    private final ShareParts parts;
    private final HostedShare share;
    private final ShareFetchRequest request;
    private final long offset;
    private final Isolation isolation;
    private final int leaderEpoch;
    private FetchRequests.Fetch fetch = () -> {};

    ShareRead(ShareParts parts, HostedShare share, ShareFetchRequest request, long offset) {
        this.parts = parts;
        this.share = share;
        this.request = request;
        this.offset = offset;
        this.isolation = share.settings().readsCommitted()
                ? Isolation.ISOLATION_READ_COMMITTED
                : Isolation.ISOLATION_READ_UNCOMMITTED;
        this.leaderEpoch = share.keeper.leaderEpoch();
    }

    HostedShare share() {
        return share;
    }

    /** {@code done} runs on the share thread, unless the read is closed first. */
    void start(
            FetchRequests reads,
            RequestContext context,
            int maxRecords,
            int maxBytes,
            Consumer<FetchedPartition> done) {
        long offsets = Objects.requireNonNull(share.partition()).spanOf(offset, maxRecords);
        int bytes = share.readSize.bytesFor(offsets, maxBytes);
        FetchRequest read = FetchRequest.newBuilder()
                .setMaxBytes(bytes)
                .setIsolation(isolation)
                .setDecodeRecords(request.getDecodeRecords())
                .addPartitions(FetchPartition.newBuilder()
                        .setTopicId(WireIds.toWire(share.id.key().topicId()))
                        .setPartition(share.id.key().partition())
                        .setCurrentLeaderEpoch(leaderEpoch)
                        .setFetchOffset(offset)
                        .setMaxBytes(bytes))
                .build();
        Consumer<FetchedPartition> posted = result -> parts.executeFor(context, () -> done.accept(result));
        // A call reads one partition at a time, so one that waited for the tier would hold up the others.
        fetch = reads.poll(context, read, new Result(posted));
    }

    private record Result(Consumer<FetchedPartition> receiver) implements Responder<FetchResponse> {
        @Override
        public void respond(FetchResponse response) {
            receiver.accept(response.getPartitions(0));
        }

        @Override
        public void fail(String reason, Refusal refusal) {
            receiver.accept(FetchedPartition.newBuilder()
                    .setError(refusal.error())
                    .setErrorMessage(refusal.message())
                    .build());
        }
    }

    /** Cancels the read, or returns the memory of its records. */
    void close() {
        fetch.close();
    }

    /** Handles a read that has failed. Returns null if the client need not know. */
    @Nullable
    Refusal onError(FetchedPartition read) {
        SharePartition partition = share.partition();
        switch (read.getError()) {
            case ERROR_CODE_OFFSET_OUT_OF_RANGE -> {
                if (partition != null && read.getLogStartOffset() > offset) {
                    partition.onLogStart(read.getLogStartOffset());
                } else {
                    // The log has become shorter, which loading the state again deals with.
                    share.close(HostedShares.NOT_LEADER, 0);
                }
                return null;
            }
            case ERROR_CODE_OVERLOADED,
                    ERROR_CODE_OFFSET_NOT_AVAILABLE,
                    ERROR_CODE_UNKNOWN_LEADER_EPOCH,
                    ERROR_CODE_FENCED_LEADER_EPOCH -> {
                share.log.pause(offset);
                return null;
            }
            default -> {
                return new Refusal(read.getError(), read.getErrorMessage());
            }
        }
    }

    /** Locks up to {@code maxRecords} of what was read, and puts them into the result. Returns their number. */
    int acquire(FetchedPartition read, int maxRecords, ShareFetchedPartition.Builder result) {
        SharePartition partition = share.partition();
        if (partition == null) {
            return 0;
        }
        partition.onLogStart(read.getLogStartOffset());
        List<ByteBuffer> stored = Batches.split(read.getBatches().asReadOnlyByteBuffer());
        List<ReadBatch> batches = request.getDecodeRecords()
                ? extentsOf(read)
                : stored.stream().map(ShareRead::extentOf).toList();
        if (!batches.isEmpty()) {
            share.readSize.onRead(batches, read.getSerializedSize());
        }
        Claim claim =
                new Claim(request.getMemberId(), maxRecords, request.getExactMaxRecords(), share.windowMax(partition));
        List<AcquiredRecords> acquired = partition.acquire(claim, offset, batches, share.settings(), parts.nowMs());
        long next = partition.nextOffset(share.settings(), claim.windowMax());
        boolean isFruitless = acquired.isEmpty() && next == offset;
        if (next
                >= (isolation == Isolation.ISOLATION_READ_COMMITTED
                        ? read.getLastStableOffset()
                        : read.getHighWatermark())) {
            share.log.onEnd(next, isFruitless, isolation);
        } else if (isFruitless) {
            share.log.pause(next);
        }
        if (!acquired.isEmpty()) {
            result.addAllAcquired(acquired).setLeaderEpoch(leaderEpoch);
            if (request.getDecodeRecords()) {
                forEachAcquired(batches, acquired, index -> result.addRecords(read.getRecords(index)));
            } else {
                result.setBatches(select(read.getBatches(), stored, batches, acquired));
            }
        }
        return (int) acquired.stream()
                .mapToLong(range -> range.getEndOffset() - range.getFirstOffset())
                .sum();
    }

    private static ReadBatch extentOf(ByteBuffer batch) {
        return new ReadBatch(
                RecordBatch.baseOffset(batch),
                RecordBatch.endOffset(batch),
                RecordBatch.leaderEpoch(batch),
                RecordBatch.count(batch) > 0 && !RecordBatch.isControl(batch));
    }

    /** One for each decoded record, and one for the offsets without records after them. */
    private List<ReadBatch> extentsOf(FetchedPartition read) {
        List<ReadBatch> extents = new ArrayList<>();
        read.getRecordsList()
                .forEach(record -> extents.add(new ReadBatch(record.getOffset(), record.getOffset() + 1, -1, true)));
        long end = extents.isEmpty() ? offset : extents.get(extents.size() - 1).endOffset();
        if (read.getNextOffset() > end) {
            extents.add(new ReadBatch(end, read.getNextOffset(), -1, false));
        }
        return extents;
    }

    /** Passes on the position of each batch that has an acquired offset. */
    private static void forEachAcquired(List<ReadBatch> batches, List<AcquiredRecords> acquired, IntConsumer action) {
        int range = 0;
        for (int index = 0; index < batches.size(); index++) {
            ReadBatch batch = batches.get(index);
            while (range < acquired.size() && acquired.get(range).getEndOffset() <= batch.baseOffset()) {
                range++;
            }
            if (range < acquired.size()
                    && acquired.get(range).getFirstOffset() < batch.endOffset()
                    && batch.hasRecords()) {
                action.accept(index);
            }
        }
    }

    /** The batches with acquired offsets, without a copy. */
    private static ByteString select(
            ByteString all, List<ByteBuffer> stored, List<ReadBatch> batches, List<AcquiredRecords> acquired) {
        BitSet wanted = new BitSet();
        forEachAcquired(batches, acquired, wanted::set);
        int[] starts = new int[stored.size() + 1];
        for (int index = 0; index < stored.size(); index++) {
            starts[index + 1] = starts[index] + stored.get(index).remaining();
        }
        List<ByteString> runs = new ArrayList<>();
        for (int first = wanted.nextSetBit(0); first >= 0; first = wanted.nextSetBit(wanted.nextClearBit(first))) {
            runs.add(all.substring(starts[first], starts[wanted.nextClearBit(first)]));
        }
        return ByteString.copyFrom(runs);
    }
}
