// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Raft's elections among three voters whose links can fail. A leader stays while it reaches one other voter, as with pre-votes.
 * Otherwise it commits nothing, and after a timeout any voter wins that reaches another whose log is not longer.
 */
public final class SimElections {
    private static final long TICK_MICROS = 25_000;
    private static final long LAG_MAX_ENTRIES = 100;
    private static final double TRANSFER_FAILURE_CHANCE = 0.05;

    private final World world;
    private final SimNetwork network;
    private final SimQuorum quorum;
    private final Prng prng;
    private long electionMs;
    private boolean resigned;

    SimElections(World world, SimNetwork network, SimQuorum quorum) {
        this.world = world;
        this.network = network;
        this.quorum = quorum;
        this.prng = world.prng().fork("elections");
        tick();
    }

    private void tick() {
        world.after(TICK_MICROS, null, World.QUORUM, () -> {
            if (!quorum.isChanging()) {
                watchLeader();
            }
            tick();
        });
    }

    private void watchLeader() {
        boolean leads = !resigned && !peersOf(leader()).isEmpty();
        if (!quorum.isStalled()) {
            if (!leads) {
                quorum.stall();
                electionMs = world.nowMs() + (resigned ? 0 : prng.between(500, 1_200));
            }
        } else if (world.nowMs() >= electionMs) {
            elect();
        } else if (leads) {
            quorum.resume();
        }
    }

    private void elect() {
        List<SimVoter> candidates = quorum.voters().stream()
                .filter(voter -> peersOf(voter).stream()
                        .anyMatch(peer -> peer.image().index() <= voter.image().index()))
                .toList();
        if (candidates.isEmpty()) {
            leader().stepDown();
            return;
        }
        resigned = false;
        quorum.elect(prng.pick(candidates), prng.between(0, 1_000), prng.between(20_000, 200_000));
    }

    /** The leader steps down without naming a successor. */
    void resign() {
        resigned = true;
    }

    /** Hands the leadership to a voter. Nothing changes if the request does not reach it. */
    public void transfer(int node) {
        SimVoter successor = quorum.voter(node);
        boolean leads = !quorum.isChanging() && !quorum.isStalled();
        if (leads && peersOf(leader()).contains(successor) && !prng.chance(TRANSFER_FAILURE_CHANCE)) {
            quorum.stall();
            quorum.elect(
                    successor, 0, 4 * network.distanceMicros(leader().node(), node) + prng.between(20_000, 100_000));
        }
    }

    /** The voters that the leader could hand over to. */
    Set<Integer> ready() {
        return peersOf(leader()).stream()
                .filter(peer -> quorum.image().index() - peer.image().index() <= LAG_MAX_ENTRIES && !peer.declines())
                .map(SimVoter::node)
                .collect(Collectors.toSet());
    }

    /** To the leader's nearest follower. */
    long roundTripMicros() {
        return peersOf(leader()).stream()
                .mapToLong(peer -> 2 * network.distanceMicros(leader().node(), peer.node()))
                .min()
                .orElse(0);
    }

    private SimVoter leader() {
        return quorum.voter(quorum.leaderNode());
    }

    private List<SimVoter> peersOf(SimVoter voter) {
        return quorum.voters().stream()
                .filter(other -> other != voter && network.connects(voter.node(), other.node()))
                .toList();
    }
}
