// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.mirror;

import io.tidemark.chaos.process.Link;
import io.tidemark.chaos.process.NodePlan;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.MirrorAdmin;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPartitionStatus;
import io.tidemark.v1.MirrorTail;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** A source and a target cluster. The source's proxies know the target's processes, so the link can fail on its own. */
final class Sites {
    static final String TOPIC = "events";
    static final String GROUP = "readers";
    static final String LINK = "chaos";
    static final List<TopicPartition> PARTITIONS = IntStream.range(0, 3)
            .mapToObj(partition -> new TopicPartition(TOPIC, partition))
            .toList();
    static final Duration RECOVERY_LIMIT = Duration.ofSeconds(90);

    /** Added to the target's node ids in the source's network. */
    private static final int REMOTE = 100;

    final ProcessCluster source;
    final ProcessCluster target;
    final MirrorAdmin mirrors;

    Sites(ProcessCluster source, ProcessCluster target, MirrorAdmin mirrors) {
        this.source = source;
        this.target = target;
        this.mirrors = mirrors;
        registerTarget();
    }

    /** The link's connections from the target to the source. */
    List<Link> requests() {
        return target.nodeIds().stream()
                .flatMap(from -> source.nodeIds().stream().map(to -> new Link(REMOTE + from, to, Link.Lane.ALL)))
                .toList();
    }

    List<Link> responses() {
        return requests().stream()
                .map(link -> new Link(link.to(), link.from(), link.lane()))
                .toList();
    }

    /** Ends every fault and waits until both clusters are fully replicated. */
    void heal() throws IOException {
        for (ProcessCluster cluster : List.of(source, target)) {
            cluster.network().heal();
            cluster.thaw(cluster.nodeIds());
            cluster.startMissing();
        }
        registerTarget();
        source.awaitWhole(TOPIC, RECOVERY_LIMIT);
        target.awaitWhole(TOPIC, RECOVERY_LIMIT);
    }

    /** The progress of the partitions of {@link #TOPIC}. */
    static List<MirrorPartitionStatus> partitions(MirrorDescription mirror) {
        return mirror.getPartitionsList().stream()
                .filter(partition -> partition.getTopic().equals(TOPIC))
                .toList();
    }

    /** The unmirrored records of {@link #TOPIC} that the last switch has listed. */
    static List<MirrorTail> tails(MirrorAdmin mirrors) {
        return mirrors.describe(LINK).getLink().getTailsList().stream()
                .filter(tail -> tail.getTopic().equals(TOPIC))
                .toList();
    }

    /** Waits for a condition whose requests may fail while a cluster recovers. */
    static void await(String goal, BooleanSupplier condition) {
        AtomicReference<String> lastError = new AtomicReference<>("");
        try {
            ProcessCluster.await(goal, RECOVERY_LIMIT, () -> {
                try {
                    return condition.getAsBoolean();
                } catch (TidemarkException e) {
                    lastError.set("; last error: " + e.getMessage());
                    return false;
                }
            });
        } catch (IllegalStateException e) {
            throw new IllegalStateException(e.getMessage() + lastError.get(), e);
        }
    }

    private void registerTarget() {
        for (NodePlan node : target.nodes()) {
            ProcessCluster.await("the process of target node " + node.nodeId(), RECOVERY_LIMIT, () -> {
                Optional<ProcessHandle> process = ProcessHandle.current()
                        .children()
                        .filter(child -> child.info().commandLine().orElse("").contains(node.directory() + "/"))
                        .findFirst();
                process.ifPresent(found -> source.network().placed(REMOTE + node.nodeId(), found.pid()));
                return process.isPresent();
            });
        }
    }
}
