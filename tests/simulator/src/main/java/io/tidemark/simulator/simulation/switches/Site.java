// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.switches;

import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_COPYING;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_RETRYING;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_STARTING;
import static io.tidemark.v1.MirrorPartitionState.MIRROR_PARTITION_STATE_STOPPED;
import static io.tidemark.v1.TopicState.TOPIC_STATE_WRITABLE;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.mirror.copy.CopyState;
import io.tidemark.mirror.copy.CopyStatus;
import io.tidemark.mirror.source.BatchSource;
import io.tidemark.simulator.history.PollOperation.Seen;
import io.tidemark.simulator.simulation.clients.BatchValues;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimCopier;
import io.tidemark.simulator.simulation.cluster.Stage;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPartitionState;
import io.tidemark.v1.MirrorPartitionStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One of the two clusters, with the copiers of its brokers. What it says about itself comes from its quorum. */
final class Site {
    static final String LINK = "link";
    static final String TOPIC = "topic0";
    static final String GROUP = "group";

    private final Stage stage;
    private final Map<Integer, SimCopier> copiers = new TreeMap<>();

    Site(Stage stage) {
        this.stage = stage;
    }

    Stage stage() {
        return stage;
    }

    ClusterImage image() {
        return stage.quorum().image();
    }

    /** The default instance if it has none. */
    MirrorLink link() {
        return linkIn(image());
    }

    static MirrorLink linkIn(ClusterImage image) {
        return image.rows(MirrorLinks.TABLE).getOrDefault(LINK, MirrorLink.getDefaultInstance());
    }

    boolean isWritable(int partition) {
        TopicImage topic = image().topic(TOPIC);
        return topic != null && topic.state(partition) == TOPIC_STATE_WRITABLE;
    }

    IntStream partitions() {
        return IntStream.range(0, stage.config().partitions());
    }

    /** Gives each new broker process a copier, and returns those processes. */
    List<SimBroker> startCopiers(Function<SimBroker, BatchSource> link) {
        List<SimBroker> started = new ArrayList<>();
        for (Machine machine : stage.machines()) {
            SimBroker broker = machine.broker();
            SimCopier copier = copiers.get(machine.node());
            if (broker != null && (copier == null || !copier.broker().equals(broker))) {
                copiers.put(machine.node(), new SimCopier(broker, () -> link.apply(broker)));
                started.add(broker);
            }
        }
        return started;
    }

    /** What the leader that an image names reports of a copy. */
    MirrorPartitionStatus status(TopicImage topic, int number) {
        MirrorPartitionStatus.Builder described = MirrorPartitionStatus.newBuilder()
                .setTopic(topic.name())
                .setSourceTopic(topic.status().getOrigins(0).getTopic())
                .setPartition(number)
                .setEndOffset(-1);
        SimCopier copier = copiers.get(topic.partitions().get(number).leader());
        for (CopyStatus status :
                copier == null || copier.broker().isPaused() ? List.<CopyStatus>of() : copier.statuses()) {
            if (status.partition().equals(new PartitionKey(topic.topicId(), number))) {
                described.setState(stateOf(status.state())).setEndOffset(status.committedOffset());
            }
        }
        return described.build();
    }

    private static MirrorPartitionState stateOf(CopyState state) {
        return switch (state) {
            case STARTING -> MIRROR_PARTITION_STATE_STARTING;
            case COPYING -> MIRROR_PARTITION_STATE_COPYING;
            default -> state.isStopped() ? MIRROR_PARTITION_STATE_STOPPED : MIRROR_PARTITION_STATE_RETRYING;
        };
    }

    /** The records in the log of a partition's leader; none if it has no leader. */
    List<Seen> records(@Nullable TopicImage topic, int number) {
        List<Seen> records = new ArrayList<>();
        int leader = topic == null ? -1 : topic.partitions().get(number).leader();
        PartitionLog log = topic == null || leader < 0
                ? null
                : stage.machines().get(leader).disk().log(new PartitionKey(topic.topicId(), number));
        try {
            if (log != null) {
                log.scan(log.logStartOffset(), batch -> BatchValues.readInto(records, batch, 0));
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return records;
    }

    List<Seen> records(int number) {
        return records(image().topic(TOPIC), number);
    }
}
