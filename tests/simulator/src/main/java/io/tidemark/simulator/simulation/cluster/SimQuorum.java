// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.metadata.command.BeginTerm;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.BrokerLife;
import io.tidemark.metadata.command.ClusterCommand.FormatCluster;
import io.tidemark.metadata.command.ClusterCommand.NoOp;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.control.ClusterController;
import io.tidemark.metadata.control.Decision;
import io.tidemark.metadata.control.ProbeResult;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.ControllerTerm;
import io.tidemark.v1.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A model of the quorum's metadata log. Entries commit in order, and each is decided when it is applied. A leader change
 * keeps an arbitrary prefix of the in-flight entries and loses the rest, without reporting which.
 */
public final class SimQuorum {
    private static final int VOTERS = 3;

    private final World world;
    private final Prng prng;
    private final SimNetwork network;
    private final Cluster cluster;
    private final List<SimVoter> voters = new ArrayList<>();
    private final List<ClusterImage> images = new ArrayList<>();
    private final List<ClusterDelta> deltas = new ArrayList<>();
    private final ArrayDeque<Proposal> inFlight = new ArrayDeque<>();
    private final TopicCreations creations = new TopicCreations();

    private @Nullable SimElections elections;
    private int leader;
    private long term = 1;
    private boolean changing;
    /** Whether the leader has lost its followers, so that it accepts proposals but commits nothing. */
    private boolean stalled;

    private long silentSinceMs;
    /** The time of an entry at the start of the run. */
    private long startMs;

    /** The quorum's callbacks into the simulated cluster. */
    public interface Cluster {
        /** An entry was applied. */
        void onApplied(ClusterImage before, ClusterImage after, ClusterCommand command, CommandAnswer answer);

        /** Probes a broker's address. The connection is refused if the machine is up but no process is listening. */
        ProbeResult dial(int brokerId);
    }

    private record Proposal(
            long term, ClusterCommand command, CommandContext context, SimVoter by, Consumer<CommandAnswer> answer) {}

    public SimQuorum(String clusterId, World world, SimNetwork network, Cluster cluster, int leaseMs) {
        this.world = world;
        this.network = network;
        this.cluster = cluster;
        this.prng = world.prng().fork("quorum");
        for (int i = 0; i < VOTERS; i++) {
            long rate = 1_000_000 + prng.between(-30_000, 30_000);
            int node = SimNetwork.FIRST_VOTER + i;
            SimVoter voter =
                    new SimVoter(world, node, this, new SimClock(world, prng.between(0, 1 << 30), rate), leaseMs);
            voters.add(voter);
            network.setProcess(node, voter);
        }
        apply(new Proposal(
                1, new FormatCluster(clusterId, 1000), new CommandContext(-1, 1, 0, 0), voters.get(0), unused -> {}));
        voters.forEach(voter -> voter.applied(image()));
        voters.get(0).becomeActive(1);
    }

    /** Dates the entries as the brokers' wall clocks would, which a failback's truncation compares with the times of commits. */
    public void useWallClock() {
        startMs = SimClock.WALL_START_MS;
    }

    /** From now on the voters need the network to replicate and to elect. */
    public SimElections spanSites() {
        SimElections started = new SimElections(world, network, this);
        elections = started;
        network.useHardCuts();
        return started;
    }

    public boolean spansSites() {
        return elections != null;
    }

    @Nullable
    SimElections elections() {
        return elections;
    }

    public ClusterImage image() {
        return images.get(images.size() - 1);
    }

    public ClusterImage imageAt(long index) {
        return images.get((int) index);
    }

    /** Rewinds the tables to an earlier index, as when a quorum is recovered from a lagging voter. */
    public void rewindTables(long toIndex) {
        rewind(toIndex, List.of());
    }

    /** Also rewinds the states and fences of the topics that existed then. */
    public void rewindStates(long toIndex) {
        rewind(
                toIndex,
                imageAt(toIndex).topics().values().stream()
                        .flatMap(old -> Stream.ofNullable(image().topics().get(old.topicId()))
                                .map(topic -> topic.withStatus(old.status())))
                        .toList());
    }

    private void rewind(long toIndex, List<TopicImage> topics) {
        ClusterImage before = image();
        ClusterDelta none = ClusterDelta.empty(before.index(), images.size());
        ClusterDelta delta = new ClusterDelta(
                        none.fromIndex(),
                        none.toIndex(),
                        none.brokers(),
                        none.removedBrokers(),
                        topics,
                        none.partitions(),
                        none.deletedTopics(),
                        none.topicConfigs(),
                        none.clusterConfigs(),
                        null,
                        null,
                        null,
                        none.tables())
                .withTables(before.tables()
                        .diff(Tiers.recovered(
                                before.topics().values(), imageAt(toIndex).tables())));
        images.add(ClusterImages.apply(before, delta));
        deltas.add(delta);
        voters.forEach(voter -> voter.applied(image()));
    }

    /** Records a term that follows a stop of the whole cluster. The voters record none by themselves, because they never all stop. */
    public void beginTerm(long id, long startedMs) {
        ControllerTerm begun = ControllerTerm.newBuilder()
                .setId(id)
                .setStartedMs(startedMs)
                .setFollowsStop(true)
                .build();
        apply(new Proposal(
                term, new BeginTerm(begun), new CommandContext(-1, term, 0, 0), voters.get(leader), unused -> {}));
        voters.forEach(voter -> voter.applied(image()));
    }

    ClusterDelta deltaTo(long index) {
        return deltas.get((int) index);
    }

    SimVoter voter(int node) {
        return voters.get(node - SimNetwork.FIRST_VOTER);
    }

    public List<SimVoter> voters() {
        return voters;
    }

    /** How long the voter's followers have been silent, from its view while it considers itself the leader. */
    long silenceMs(SimVoter voter) {
        boolean heard = voter == voters.get(leader) && !stalled && !changing;
        return heard ? 0 : world.nowMs() - silentSinceMs;
    }

    public int leaderNode() {
        return SimNetwork.FIRST_VOTER + leader;
    }

    /** Proposes a command to a voter that considers itself the leader. */
    void propose(
            SimVoter by, long byTerm, ClusterCommand command, long controllerTerm, Consumer<CommandAnswer> answer) {
        CommandContext context = new CommandContext(-1, controllerTerm, startMs + world.nowMs(), prng.nextLong());
        Proposal proposal = new Proposal(byTerm, command, context, by, answer);
        if (changing || byTerm != term || by != voters.get(leader)) {
            unknownLater(proposal);
            return;
        }
        inFlight.addLast(proposal);
        if (inFlight.size() == 1) {
            planCommit();
        }
    }

    private void planCommit() {
        long planTerm = term;
        long roundTripMicros = elections == null ? 0 : elections.roundTripMicros();
        world.after(
                roundTripMicros + prng.between(500, prng.chance(0.05) ? 200_000 : 8_000), null, World.QUORUM, () -> {
                    if (term == planTerm && !changing && !stalled && !inFlight.isEmpty()) {
                        Proposal proposal = inFlight.removeFirst();
                        CommandAnswer answer = apply(proposal);
                        proposal.by().applied(image());
                        catchUp();
                        if (!proposal.by().isPaused()) {
                            proposal.answer().accept(answer);
                        } else {
                            unknownLater(proposal);
                        }
                        if (!inFlight.isEmpty()) {
                            planCommit();
                        }
                    }
                });
    }

    private CommandAnswer apply(Proposal proposal) {
        long index = images.size();
        ClusterImage before = images.isEmpty() ? ClusterImage.EMPTY : image();
        CommandContext asked = proposal.context();
        CommandContext context = new CommandContext(index, asked.controllerTerm(), asked.timeMs(), asked.entropy());
        Decision decision = decide(before, proposal, context);
        ClusterDelta change = decision.delta();
        ClusterDelta delta = change == null ? ClusterDelta.empty(before.index(), index) : change;
        ClusterImage after = ClusterImages.apply(before, delta);
        images.add(after);
        deltas.add(delta);
        world.trace(index * 131 + after.hashCode());
        if (world.isVerbose() && !(proposal.command() instanceof NoOp)) {
            world.say("metadata " + index + ": " + proposal.command() + " -> "
                    + decision.answer().error() + " " + delta.partitions().values());
        }
        cluster.onApplied(before, after, proposal.command(), decision.answer());
        return decision.answer();
    }

    private Decision decide(ClusterImage before, Proposal proposal, CommandContext context) {
        if (context.controllerTerm() != 0 && context.controllerTerm() != proposal.term()) {
            return new Decision(null, CommandAnswer.failed(ErrorCode.ERROR_CODE_STALE_CONTROLLER, "", context.index()));
        }
        if (creations.revivesPurgedTopic(proposal.command(), before.topics().keySet())) {
            world.reached("a duplicate creation of a purged topic is dropped");
            return new Decision(null, CommandAnswer.failed(ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE, "", -1));
        }
        Decision decision = ClusterController.decide(before, proposal.command(), context);
        creations.onDecided(proposal.command(), decision.answer().topicId());
        return decision;
    }

    private void catchUp() {
        for (SimVoter voter : voters) {
            if (voter != voters.get(leader) && network.connects(leaderNode(), voter.node())) {
                world.after(prng.between(500, prng.chance(0.1) ? 600_000 : 40_000), voter, World.QUORUM, () -> {
                    if (voter.image().index() < image().index()) {
                        voter.applied(image());
                    }
                });
            }
        }
    }

    private void unknownLater(Proposal proposal) {
        world.after(prng.between(50_000, 2_500_000), null, World.QUORUM, () -> proposal.answer()
                .accept(CommandAnswer.failed(ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE, "", -1)));
    }

    /** Elects another voter. The old leader may not notice for a while. */
    public void changeLeader(long zombieMs) {
        if (elections != null) {
            elections.resign();
        } else if (!changing && !stalled) {
            stall();
            world.after(prng.between(0, 500_000), null, World.QUORUM, () -> electAnother(zombieMs));
        }
    }

    boolean isChanging() {
        return changing;
    }

    boolean isStalled() {
        return stalled;
    }

    void stall() {
        stalled = true;
        silentSinceMs = world.nowMs();
    }

    void resume() {
        stalled = false;
        if (!inFlight.isEmpty()) {
            planCommit();
        }
    }

    private void electAnother(long zombieMs) {
        List<Proposal> surviving = depose(zombieMs);
        int next = (leader + 1 + prng.below(VOTERS - 1)) % VOTERS;
        world.after(prng.between(20_000, 900_000), null, World.QUORUM, () -> takeOver(next, surviving));
    }

    void elect(SimVoter next, long zombieMs, long afterMicros) {
        world.say("voter " + next.node() + " is being elected");
        List<Proposal> surviving = depose(zombieMs);
        world.after(afterMicros, null, World.QUORUM, () -> takeOver(voters.indexOf(next), surviving));
    }

    /** Returns the proposals that the next leader commits. */
    private List<Proposal> depose(long zombieMs) {
        stalled = false;
        changing = true;
        SimVoter old = voters.get(leader);
        world.after(zombieMs * 1000, old, World.QUORUM, () -> {
            if (old != voters.get(leader) || !old.isActive() || changing) {
                old.stepDown();
            }
        });
        int kept = inFlight.isEmpty() ? 0 : prng.below(inFlight.size() + 1);
        List<Proposal> surviving = new ArrayList<>();
        while (!inFlight.isEmpty()) {
            Proposal proposal = inFlight.removeFirst();
            if (surviving.size() < kept) {
                surviving.add(proposal);
                world.reached("command survives a change of controller");
            } else {
                world.reached("command lost with a change of controller");
            }
            unknownLater(proposal);
        }
        return surviving;
    }

    private void takeOver(int next, List<Proposal> surviving) {
        surviving.forEach(this::apply);
        leader = next;
        term++;
        changing = false;
        SimVoter voter = voters.get(next);
        if (!voter.isPaused()) {
            voter.applied(image());
        }
        catchUp();
        long myTerm = term;
        world.after(0, voter, World.QUORUM, () -> {
            if (term == myTerm && !changing) {
                voter.applied(image());
                voter.becomeActive(myTerm);
            }
        });
    }

    /** Probes whether a process is listening at the broker's address. */
    void dial(SimVoter by, BrokerLife life, Consumer<ProbeResult> result) {
        int brokerId = life.brokerId();
        world.after(prng.between(500, 20_000), by, World.QUORUM, () -> {
            boolean reachable = !network.isCut(by.node(), brokerId) && !network.isCut(brokerId, by.node());
            result.accept(reachable ? cluster.dial(brokerId) : ProbeResult.OTHER);
        });
    }
}
