// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.control.Migration;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.remote.LoopThread;
import io.tidemark.metadata.remote.QuorumMember;
import io.tidemark.metadata.remote.QuorumMembers;
import io.tidemark.metadata.remote.QuorumPeers;
import io.tidemark.metadata.remote.QuorumView;
import io.tidemark.v1.DescribeQuorumResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks where the other voters are. The Raft log decides who votes, but its addresses are only a starting point: each
 * voter's own configuration says where it is. This polls the known, configured and announced addresses, and adopts one
 * when the voter responds there with its node id and directory id. That needs no leader, so all voters can move at
 * once.
 *
 * <p>The same polls reveal that the quorum has been recovered without this node, and the voters' racks. Thread-safe.
 */
final class VoterDiscovery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VoterDiscovery.class);
    private static final long TICK_MS = 250;
    private static final long SURVEY_MS = 1000;
    private static final int STARTUP_ATTEMPTS = 4;
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long WARN_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final QuorumNodeConfig config;
    private final QuorumDivision division;
    private final Supplier<QuorumView> view;
    private final Supplier<ClusterImage> image;
    private final SkippedMigration skipped = new SkippedMigration();
    private final QuorumPeers peers;
    private final LoopThread thread;
    /** Verified addresses. */
    private final Map<RaftPeerId, QuorumMember> located = new ConcurrentHashMap<>();
    /** Addresses to try in the next poll, at most one per voter. */
    private final Map<Integer, VoterAddress> announced = new ConcurrentHashMap<>();
    /** Since which poll each voter has been silent. */
    private final Map<Integer, Long> silentSinceNanos = new ConcurrentHashMap<>();

    private volatile VoterSurvey latest = new VoterSurvey(Map.of(), List.of());
    private volatile @Nullable String ownRack;
    private volatile long latestBeganNanos = System.nanoTime();
    private long polledNanos = System.nanoTime() - POLL_NANOS;
    private List<Integer> reportedOutdated = List.of();
    private long quietSinceNanos = System.nanoTime();

    VoterDiscovery(
            QuorumNodeConfig config, QuorumDivision division, Supplier<QuorumView> view, Supplier<ClusterImage> image) {
        this.image = image;
        this.config = config;
        this.division = division;
        this.view = view;
        this.peers = new QuorumPeers("quorum-peers-" + config.directory().nodeId(), config.dialer());
        this.thread = new LoopThread("quorum-discovery-" + config.directory().nodeId());
        located.put(QuorumIdentity.peerId(config.member()), config.member());
    }

    /** Asks the configured voters, again if none responds: a JVM's first call can spend its timeout loading classes. */
    VoterSurvey surveyConfigured() {
        VoterSurvey survey = new VoterSurvey(Map.of(), List.of());
        for (int attempt = 0; attempt < STARTUP_ATTEMPTS && survey.responses().isEmpty(); attempt++) {
            survey = VoterSurvey.take(peers, config, config.voters(), SURVEY_MS);
        }
        return survey;
    }

    /** Starts polling. If another node reports a newer generation, passes it to {@code onSuperseded} and stops. */
    void start(LongConsumer onSuperseded) {
        thread.every(TICK_MS, () -> tick(onSuperseded));
    }

    /** The voter at its latest known address. */
    QuorumMember locate(QuorumMember voter) {
        return located.getOrDefault(QuorumIdentity.peerId(voter), voter);
    }

    /** Whether another data directory responds at the voter's address. It receives the log there but cannot vote. */
    boolean hasOtherDisk(QuorumMember voter) {
        DescribeQuorumResponse response = latest.responses().get(voter.address().grpc());
        return response != null && !QuorumMembers.read(response.getSelf()).isSameVoter(voter);
    }

    /** Whether the voter's own node responds at its address with another data directory, and waits to be added. */
    boolean hasNewDisk(QuorumMember voter) {
        DescribeQuorumResponse response = latest.responses().get(voter.address().grpc());
        return response != null
                && response.getFounded()
                && response.getNodeId() == voter.nodeId()
                && !QuorumMembers.read(response.getSelf()).isSameVoter(voter);
    }

    boolean hasPolledSince(long nanos) {
        return latestBeganNanos - nanos >= 0;
    }

    /** The nodes that have responded to the latest poll with software that lacks this feature level. */
    List<Integer> votersBelow(int level) {
        return latest.responses().values().stream()
                .filter(response -> FeatureLevel.of(response.getSupportedFeatureLevel()) < level)
                .map(DescribeQuorumResponse::getNodeId)
                .sorted()
                .toList();
    }

    /** Whether the voter lacks the cluster's level. It has then skipped the migration, and must not become the controller. */
    boolean isOutdated(int nodeId) {
        return votersBelow(image.get().featureLevel()).contains(nodeId);
    }

    void setOwnRack(String rack) {
        ownRack = rack;
    }

    String ownRack() {
        return Objects.requireNonNullElse(ownRack, "");
    }

    /** The rack of every voter by node id. One that has not responded to the latest poll keeps its recorded rack. */
    SortedMap<Integer, String> racks(IntFunction<String> recorded) {
        QuorumView now = view.get();
        SortedMap<Integer, String> racks = new TreeMap<>();
        for (QuorumMember voter : now.voters()) {
            String reported = voter.isSameVoter(now.self()) ? ownRack : reportedRack(voter);
            racks.put(voter.nodeId(), reported == null ? recorded.apply(voter.nodeId()) : reported);
        }
        return racks;
    }

    private @Nullable String reportedRack(QuorumMember voter) {
        DescribeQuorumResponse response = responseOf(voter);
        return response == null ? null : response.getSelf().getRack();
    }

    /** Whether the voter has responded to the latest poll without declining, and that poll began after the given time. */
    boolean acceptsLeadership(int nodeId, long afterNanos) {
        QuorumMember voter = view.get().voter(nodeId);
        DescribeQuorumResponse response = voter == null || latestBeganNanos - afterNanos < 0 ? null : responseOf(voter);
        return response != null && !response.getDeclinesLeadership();
    }

    /** Followers exchange nothing but these polls, so nothing else shows that they could not elect one another. */
    List<Integer> unreachableFrom(int nodeId) {
        QuorumView now = view.get();
        if (nodeId == now.nodeId()) {
            return silentSinceNanos.entrySet().stream()
                    .filter(since -> latestBeganNanos - since.getValue() >= WARN_NANOS)
                    .map(Map.Entry::getKey)
                    .sorted()
                    .toList();
        }
        QuorumMember voter = now.voter(nodeId);
        DescribeQuorumResponse response = voter == null ? null : responseOf(voter);
        return response == null ? List.of() : response.getSelf().getUnreachableVotersList();
    }

    private @Nullable DescribeQuorumResponse responseOf(QuorumMember voter) {
        DescribeQuorumResponse response = latest.responses().get(voter.address().grpc());
        return response != null && QuorumMembers.read(response.getSelf()).isSameVoter(voter) ? response : null;
    }

    void onAnnounced(QuorumMember sender) {
        QuorumMember known = view.get().voter(sender.nodeId());
        if (known != null && !known.equals(sender)) {
            announced.put(sender.nodeId(), sender.address());
        }
    }

    /** Uses this address for a node that has just responded there. */
    CompletableFuture<Void> adopt(QuorumMember node) {
        return CompletableFuture.runAsync(() -> route(node), thread);
    }

    private void tick(LongConsumer onSuperseded) {
        QuorumView now = view.get();
        boolean isUrgent = now.controllerId() < 0 || !announced.isEmpty() || Migration.isNeeded(image.get());
        if (!now.founded() || (!isUrgent && System.nanoTime() - polledNanos < POLL_NANOS)) {
            return;
        }
        long beganNanos = System.nanoTime();
        VoterSurvey survey = VoterSurvey.take(peers, config, candidates(now), SURVEY_MS);
        latest = survey;
        latestBeganNanos = beganNanos;
        polledNanos = System.nanoTime();
        if (survey.newestGeneration() > now.generation()) {
            onSuperseded.accept(survey.newestGeneration());
            thread.close();
            return;
        }
        checkMigration(now, survey);
        List<String> missing = new ArrayList<>();
        for (QuorumMember voter : now.voters()) {
            if (!voter.isSameVoter(now.self())) {
                survey.verified().stream()
                        .filter(voter::isSameVoter)
                        .findFirst()
                        .ifPresentOrElse(
                                found -> update(voter, found),
                                () -> missing.add(voter.nodeId() + " at "
                                        + voter.address().grpc()));
            }
        }
        List<Integer> silent = now.voters().stream()
                .filter(voter -> !voter.isSameVoter(now.self()) && responseOf(voter) == null)
                .map(QuorumMember::nodeId)
                .toList();
        silentSinceNanos.keySet().retainAll(silent);
        silent.forEach(voter -> silentSinceNanos.putIfAbsent(voter, beganNanos));
        warnIfStuck(now, missing);
    }

    private void checkMigration(QuorumView now, VoterSurvey survey) {
        int level = image.get().featureLevel();
        List<DescribeQuorumResponse> others = survey.responses().values().stream()
                .filter(other -> other.getGeneration() == now.generation())
                .toList();
        if (skipped.isShownBy(others, now.appliedIndex(), level)) {
            config.fatalHandler()
                    .onFatal(
                            "an older release ran on this voter after the cluster was migrated, so its metadata is wrong;"
                                    + " replace this voter's disk and add it as a new voter",
                            null);
            thread.close();
        }
        List<Integer> outdated = votersBelow(level);
        if (!outdated.isEmpty() && !outdated.equals(reportedOutdated)) {
            LOG.error(
                    "Voters {} run a release that lacks feature level {}; start them with this release",
                    outdated,
                    level);
        }
        reportedOutdated = outdated;
    }

    /** Current addresses come first, so that a voter is not rerouted while it still responds where it was. */
    private List<VoterAddress> candidates(QuorumView now) {
        List<VoterAddress> candidates = new ArrayList<>();
        now.voters().forEach(voter -> candidates.add(voter.address()));
        candidates.addAll(config.voters());
        announced.values().removeIf(candidates::add);
        latest.mentioned().forEach(voter -> candidates.add(voter.address()));
        return candidates;
    }

    private void update(QuorumMember known, QuorumMember found) {
        if (!found.equals(known)) {
            LOG.info("Voter {} moved from {} to {}", known.nodeId(), known.address(), found.address());
            if (!config.voters().contains(found.address())) {
                LOG.warn("Update controller.quorum.voters on this node: it does not list {}", found.address());
            }
        }
        route(found);
    }

    private void route(QuorumMember node) {
        located.put(QuorumIdentity.peerId(node), node);
        division.route(node);
    }

    private void warnIfStuck(QuorumView now, List<String> missing) {
        if (now.controllerId() >= 0 || missing.isEmpty()) {
            quietSinceNanos = polledNanos;
        } else if (polledNanos - quietSinceNanos >= WARN_NANOS) {
            quietSinceNanos = polledNanos;
            LOG.warn(
                    "The quorum has no leader and voters {} do not respond; start them or correct controller.quorum.voters",
                    missing);
        }
    }

    @Override
    public void close() {
        thread.close();
        peers.close();
    }
}
