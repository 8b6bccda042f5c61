// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import io.tidemark.disk.Descriptors;
import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.monitor.ClusterSamples;
import io.tidemark.engine.monitor.InSyncProbe;
import io.tidemark.engine.observe.Metric;
import io.tidemark.engine.observe.Samples;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.control.HealthGrade;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.ratis.QuorumNode;
import io.tidemark.metadata.ratis.VoterLag;
import io.tidemark.metadata.remote.QuorumView;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The sources of a node's gauges, and its in-sync probe. */
record NodeMonitor(
        NodeConfig config,
        MetadataClient metadata,
        @Nullable QuorumNode quorum,
        @Nullable BrokerRole broker,
        Supplier<String> notReady) {
    private static final int VOTER_POLLS = 20;
    private static final long VOTER_POLL_NS = TimeUnit.MILLISECONDS.toNanos(25);

    /** The sources for a {@link Scraper}. */
    Map<String, Callable<Optional<Samples>>> sources() {
        Map<String, Callable<Optional<Samples>>> sources = new HashMap<>();
        sources.put("cluster", this::cluster);
        sources.put("disk", this::disk);
        QuorumNode voter = quorum;
        if (voter != null) {
            sources.put("quorum", () -> Optional.of(quorumSamples(voter)));
        }
        BrokerRole role = broker;
        if (role != null) {
            sources.put(
                    "replicas",
                    () -> isResponsive(role) ? Optional.of(role.samples().replicas()) : Optional.empty());
            sources.put(
                    "groups",
                    () -> role.isLeaseValid() ? Optional.of(role.samples().groups()) : Optional.empty());
            sources.put("transactions", () -> Optional.of(role.transactions().samples()));
        }
        return sources;
    }

    private static boolean isResponsive(BrokerRole role) {
        return role.brokerEpoch() >= 0 && role.storageGrade() != HealthGrade.FAILED;
    }

    /** Adds the gauges that can be read without blocking. */
    void addStatus(Samples out) {
        out.add(Metric.NODE_READY, notReady.get().isEmpty());
        if (metadata.image().index() >= 0) {
            out.add(Metric.METADATA_INDEX, metadata.image().index());
        }
        if (broker != null) {
            out.add(Metric.BROKER_LEASE_VALID, broker.isLeaseValid());
            if (config.number(ConfigKey.BROKER_STALL_TIMEOUT_MS) > 0) {
                out.add(Metric.BROKER_STORAGE_STALLED, broker.storageGrade() == HealthGrade.FAILED);
            }
        }
    }

    /** Without a controller, failures do not reach the metadata, which would still show a healthy cluster. */
    private Optional<Samples> cluster() {
        ClusterImage image = metadata.image();
        return image.index() < 0 || metadata.controllerId() < 0
                ? Optional.empty()
                : Optional.of(ClusterSamples.of(image, Clock.system().wallMs(), config.metricsDetailLimit()));
    }

    private Optional<Samples> disk() throws IOException {
        var store = config.dataDirectory().toFile();
        Samples out = new Samples();
        out.add(Metric.DISK_FREE_BYTES, store.getUsableSpace());
        out.add(Metric.DISK_SIZE_BYTES, store.getTotalSpace());
        Descriptors descriptors = Descriptors.ofProcess();
        long open = descriptors.open();
        if (open >= 0) {
            out.add(Metric.FILE_DESCRIPTORS_OPEN, open);
            out.add(Metric.FILE_DESCRIPTORS_MAX, descriptors.max());
        }
        if (broker != null) {
            out.add(Metric.STRAY_LOGS, StrayLogs.count(config.dataDirectory()));
        }
        return Optional.of(out);
    }

    private static Samples quorumSamples(QuorumNode voter) {
        Samples out = new Samples();
        QuorumView view = voter.view();
        out.add(Metric.CONTROLLER_ACTIVE, voter.isController());
        if (view.term() >= 0 && !view.voters().isEmpty()) {
            out.add(Metric.QUORUM_TERM, view.term());
            out.add(Metric.QUORUM_VOTERS, view.voters().size());
        }
        for (VoterLag lag : voter.voterLags()) {
            String id = String.valueOf(lag.nodeId());
            out.add(Metric.QUORUM_VOTER_SILENCE_SECONDS, lag.silenceMs() / 1e3, id);
            if (lag.entries() >= 0) {
                out.add(Metric.QUORUM_VOTER_LAG_ENTRIES, lag.entries(), id);
            }
        }
        return out;
    }

    /** Why a rolling restart must still wait for this node; empty if it need not. */
    String notInSync() {
        return notCaughtUp(true);
    }

    /** As {@link #notInSync}, but leaderless partitions do not count, and a voter's disk must have its vote. */
    String notJoined() {
        String problem = notCaughtUp(false);
        if (!problem.isEmpty() || quorum == null) {
            return problem;
        }
        QuorumView view = quorum.view();
        return view.voters().stream().anyMatch(view.self()::isSameVoter)
                ? ""
                : "this node has no vote yet; run 'tidemark quorum add' or set quorum.auto.replace";
    }

    private String notCaughtUp(boolean countsLeaderless) {
        String problem = notReady.get();
        if (problem.isEmpty() && metadata.controllerId() < 0) {
            problem = "no active controller is known";
        }
        if (problem.isEmpty() && broker != null) {
            problem = InSyncProbe.problem(metadata.image(), config.nodeId(), broker.brokerEpoch(), countsLeaderless);
        }
        return problem.isEmpty() && quorum != null ? voterProblem(quorum) : problem;
    }

    /** The node's image comes from the controller. A healthy voter applies the same index a Raft heartbeat later. */
    private String voterProblem(QuorumNode voter) {
        long index = metadata.image().index();
        for (int poll = 0; poll < VOTER_POLLS; poll++) {
            QuorumView view = voter.view();
            if (view.controllerId() < 0) {
                return "this node's voter is not following a controller";
            }
            if (view.appliedIndex() >= index) {
                return "";
            }
            LockSupport.parkNanos(VOTER_POLL_NS);
        }
        return "this node's voter has not caught up with the metadata log";
    }
}
