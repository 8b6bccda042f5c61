// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ControllerTerms;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.Lifetimes;
import io.tidemark.metadata.recovery.RecoveredImage;
import io.tidemark.metadata.remote.QuorumMember;
import io.tidemark.metadata.remote.QuorumMembers;
import io.tidemark.metadata.remote.QuorumPeers;
import io.tidemark.v1.ControllerTerm;
import io.tidemark.v1.DescribeQuorumResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Turns a stopped survivor into the only voter of a new quorum. The new Raft storage is written next to the old one and
 * takes effect with one atomic rename, so a crash leaves either the old quorum or the new. The caller holds the data
 * directory's lock.
 */
public final class QuorumRebuild {
    /** Generous, because overlooking a slow voter would let the recovery replace a working quorum. */
    private static final long SURVEY_MS = 10_000;

    private final QuorumNodeConfig config;
    private final long generation;
    private final long term;
    private final ClusterImage image;
    private final Plan plan;

    /**
     * What a recovery does.
     *
     * @param nodeId the survivor
     * @param lastIndex index of the last entry in its metadata log
     * @param lastEntryTime time of that entry in ISO 8601; later changes are lost
     * @param topics the topics that it knows
     * @param removedVoters the voters that lose their vote
     * @param awaitedBrokers the brokers whose logs are compared before their partitions get leaders
     * @param offlinePartitions partitions with no surviving replica that was in sync
     * @param previousLog the directory in which the old metadata log remains
     */
    public record Plan(
            int nodeId,
            long lastIndex,
            String lastEntryTime,
            List<String> topics,
            List<Integer> removedVoters,
            List<Integer> awaitedBrokers,
            List<String> offlinePartitions,
            String previousLog) {}

    private QuorumRebuild(QuorumNodeConfig config, QuorumOrigin origin, LogReplay log, Set<Integer> surviving) {
        int nodeId = config.directory().nodeId();
        List<Integer> removed = log.voters().stream()
                .map(QuorumMember::nodeId)
                .filter(id -> id != nodeId)
                .sorted()
                .toList();
        List<Integer> lost =
                removed.stream().filter(id -> !surviving.contains(id)).toList();
        RecoveredImage recovered = RecoveredImage.of(log.image(), lost);
        this.config = config;
        // The time keeps two recoveries of one quorum from getting the same Raft group id.
        this.generation = Math.max(origin.generation() + 1, System.currentTimeMillis());
        this.term = log.last().getTerm() + 1;
        ControllerTerm recovery = ControllerTerm.newBuilder()
                .setId(generation)
                .setStartedMs(System.currentTimeMillis())
                .setPreviousMs(log.lastTime().toEpochMilli())
                .setFollowsStop(true)
                .setMarginMs(ControllerLoop.marginMs(config))
                .build();
        this.image = new ControllerTerms(log.image())
                .afterRecovery(Lifetimes.afterRecovery(recovered.image(), recovery.getStartedMs()), recovery);
        this.plan = new Plan(
                nodeId,
                log.last().getIndex(),
                log.lastTime().toString(),
                List.copyOf(image.topicIds().keySet()),
                removed,
                image.brokers().keySet().stream()
                        .filter(id -> !lost.contains(id))
                        .toList(),
                recovered.offline(),
                new QuorumBootstrap(config.directory(), origin.generation())
                        .quorumDirectory()
                        .toString());
    }

    /**
     * Reads the survivor's log and asks the other voters whether they are running. Changes nothing.
     *
     * @param surviving other voters whose partition data is intact; running voters are included automatically
     * @throws QuorumStartException if the quorum needs no recovery or this node cannot be its source
     */
    public static QuorumRebuild prepare(QuorumNodeConfig config, Set<Integer> surviving)
            throws IOException, QuorumStartException {
        QuorumOrigin origin = new QuorumOriginFile(config.directory()).read();
        if (origin == null) {
            throw noMetadata(config);
        }
        LogReplay log = replay(config, origin);
        List<Integer> voterIds =
                log.voters().stream().map(QuorumMember::nodeId).sorted().toList();
        if (log.voters().stream().allMatch(config.member()::isSameVoter)) {
            throw new QuorumStartException(
                    "this node is already the only voter, so there is nothing to recover; start it");
        }
        if (!voterIds.containsAll(surviving)) {
            throw new QuorumStartException(
                    "the surviving nodes " + surviving + " must be among the voters " + voterIds);
        }
        Set<Integer> intact = new TreeSet<>(surviving);
        intact.addAll(runningVoters(config, origin, log));
        intact.remove(config.directory().nodeId());
        int own = log.voters().stream().anyMatch(config.member()::isSameVoter) ? 1 : 0;
        if (intact.size() + own > voterIds.size() / 2) {
            throw new QuorumStartException(
                    "this node and voters " + intact + " are a majority, so no recovery is needed; start them");
        }
        return new QuorumRebuild(config, origin, log, intact);
    }

    /** What {@link #commit} will do. */
    public Plan plan() {
        return plan;
    }

    /** Performs the recovery; it is on disk when this returns. */
    public void commit() throws IOException {
        new QuorumBootstrap(config.directory(), generation).create(term, image);
        new QuorumOriginFile(config.directory()).write(new QuorumOrigin(generation, List.of(config.member())));
    }

    private static LogReplay replay(QuorumNodeConfig config, QuorumOrigin origin) throws QuorumStartException {
        Path directory = new QuorumBootstrap(config.directory(), origin.generation()).groupDirectory();
        LogReplay log;
        try {
            log = LogReplay.read(directory, origin.members());
        } catch (IOException | IllegalStateException e) {
            throw new QuorumStartException(
                    "cannot read the metadata log in " + directory + " (" + e
                            + "); recover from another survivor or from a backup of this directory",
                    e);
        }
        if (log.image().clusterId().isEmpty()) {
            throw noMetadata(config);
        }
        if (log.image().featureLevel() > FeatureLevel.LATEST) {
            throw new QuorumStartException(FeatureLevel.unsupported(log.image().featureLevel()));
        }
        return log;
    }

    private static QuorumStartException noMetadata(QuorumNodeConfig config) {
        return new QuorumStartException(config.directory().path()
                + " contains no cluster metadata; run the recovery on a voter that has its disk");
    }

    private static Set<Integer> runningVoters(QuorumNodeConfig config, QuorumOrigin origin, LogReplay log)
            throws QuorumStartException {
        List<VoterAddress> addresses = new ArrayList<>(config.voters());
        log.voters().forEach(voter -> addresses.add(voter.address()));
        Set<Integer> running = new TreeSet<>();
        try (QuorumPeers peers = new QuorumPeers("quorum-recovery", config.dialer())) {
            VoterSurvey survey = VoterSurvey.take(peers, config, addresses, SURVEY_MS);
            if (!survey.refusals().isEmpty()) {
                throw new QuorumStartException("cannot tell whether the quorum still works: "
                        + survey.refusals().get(0) + "; correct this node's ssl.* settings, or stop that node");
            }
            Collection<DescribeQuorumResponse> others = survey.responses().values();
            for (DescribeQuorumResponse other : others) {
                String node = "node " + other.getNodeId();
                if (other.getGeneration() > origin.generation()
                        || other.getController().getNodeId() == other.getNodeId()) {
                    throw new QuorumStartException(
                            node + " is part of a working quorum, so no recovery is needed; start this node");
                }

                if (log.voters().stream().anyMatch(QuorumMembers.read(other.getSelf())::isSameVoter)) {
                    running.add(other.getNodeId());
                }
            }
            for (DescribeQuorumResponse other : others) {
                if (other.getAppliedIndex() > log.last().getIndex()
                        && running.size() < log.voters().size() / 2) {
                    throw new QuorumStartException(
                            "node " + other.getNodeId() + " has newer metadata; stop it and run the recovery there");
                }
            }
        }
        return running;
    }
}
