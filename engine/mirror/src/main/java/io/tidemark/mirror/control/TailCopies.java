// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_AUTHORIZED;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.transfer.ImportChunk;
import io.tidemark.client.transfer.ReadResult;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.mirror.sync.ConfigSync;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.Reversal;
import io.tidemark.mirror.sync.switches.SwitchRequest.KeepTail;
import io.tidemark.mirror.sync.switches.SwitchRequest.KeptTail;
import io.tidemark.mirror.sync.switches.SwitchedTopics;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.stream.IntStream;

/**
 * Copies the records after a fork into another topic of the old source, at their offsets and as the link's user. The copy's
 * log ends are its only progress, so any broker can continue it. Calls block.
 */
record TailCopies(TargetCluster target, SourceControl control, MirrorLink link, ExecutorService pool) {
    private static final int READ_BYTES = 1 << 20;

    KeptTail keep(KeepTail request) {
        TopicDescription copy = request.copy();
        try {
            copy = copy == null ? create(request.name(), request.match().source(), request.status()) : copy;
            fill(copy, request.match(), request.ends());
            return new KeptTail(copy, "");
        } catch (TidemarkException failure) {
            if (failure.code() != ERROR_CODE_NOT_AUTHORIZED) {
                throw failure;
            }
            return new KeptTail(copy, String.valueOf(failure.getMessage()));
        }
    }

    private TopicDescription create(String name, TopicDescription source, TopicStatus status) {
        Map<String, String> effective = new TreeMap<>();
        control.admin()
                .describeConfigs(source.getName())
                .forEach(entry -> effective.put(entry.getName(), entry.getValue()));
        int replicas = source.getPartitionsList().stream()
                .mapToInt(partition -> partition.getReplicasCount())
                .min()
                .orElse(0);
        // A site that comes back may still lack brokers. Across two sites, stopped ones get their half regardless.
        DescribeClusterResponse cluster = control.admin().describeCluster();
        long brokers = cluster.getBrokersList().stream()
                .filter(broker ->
                        !broker.getFenced() || !cluster.getPrimaryRack().isEmpty())
                .count();
        // Fails on a coordinator that missed the end of the failback.
        target.submit(Links.change(link));
        return control.admin()
                .createTopic(
                        CreateTopicRequest.newBuilder()
                                .setName(name)
                                .setPartitionCount(source.getPartitionsCount())
                                .setReplicationFactor((int) Math.min(replicas, brokers))
                                .putAllConfigs(ConfigSync.of(effective).accepted())
                                // The original is truncated next, so the copy must survive a power loss.
                                .putConfigs(TopicConfigs.DURABILITY.name(), "flushed")
                                .build(),
                        status);
    }

    /** Returns once the copy has committed every record from the fork up to the source's final log ends. */
    private void fill(TopicDescription copy, SwitchedTopics.Match match, List<Long> ends) {
        List<Integer> open = IntStream.range(0, ends.size())
                .filter(number -> ends.get(number) > match.local().forkOffset(number))
                .boxed()
                .toList();
        while (!open.isEmpty()) {
            target.requireUnchanged(link);
            List<Integer> unfinished = new ArrayList<>();
            for (List<Integer> chunk : Tasks.chunks(open, TopicFollower.CHUNK)) {
                List<Long> reached = Tasks.map(pool, chunk, number -> advance(copy, match, number, ends.get(number)));
                IntStream.range(0, chunk.size())
                        .filter(i -> reached.get(i) < ends.get(chunk.get(i)))
                        .forEach(i -> unfinished.add(chunk.get(i)));
            }
            open = unfinished;
        }
    }

    /** Copies one response, and returns the copy's committed end. */
    private long advance(TopicDescription copy, SwitchedTopics.Match match, int number, long endOffset) {
        TransferPartition into =
                new TransferPartition(copy.getName(), copy.getTopicId(), number, Reversal.tailOwner(link));
        long copied = Tasks.await(control.transfer().importedEnd(into));
        if (copied >= endOffset) {
            return copied;
        }
        long fork = match.local().forkOffset(number);
        long from = Math.max(copied, fork);
        ReadResult read = control.read(match.source(), number, from, READ_BYTES);
        Links.require(!read.batches().isEmpty(), "cannot read offset " + from + " of " + read.partition() + " yet");
        return Tasks.await(control.transfer().importChunk(into, new ImportChunk(copied, read.batches(), 0, fork)));
    }
}
