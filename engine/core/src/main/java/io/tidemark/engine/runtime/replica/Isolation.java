// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.replica;

import io.tidemark.metadata.client.VoterAddress;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks when a broker last replicated with each peer, and derives its {@link Withdrawal} while it has no lease. It reads no clock.
 * One thread calls {@link #update}; any thread may call the other methods.
 */
public final class Isolation {
    /** Twice the time for which an idle follower's fetch is parked. */
    static final long SILENCE_MS = 4_000;

    /** Lets a process that was paused read the fetches that have arrived meanwhile. */
    static final long ALONE_GRACE_MS = 1_500;

    /** A broker that still hears a peer may just be waiting for a new controller, which then fences the silent one. */
    static final long GRACE_MS = 4_500;

    private static final long RESOLUTION_MS = 50;
    private static final long LEASED = Long.MAX_VALUE;

    // One entry per broker id.
    private final Map<Integer, Long> fetchedMs = new ConcurrentHashMap<>();
    private final Map<Integer, Long> servedMs = new ConcurrentHashMap<>();

    private long leaseLostMs = LEASED;
    private long decidedIndex;
    private Withdrawal.@Nullable Silence decidedSilence;
    private volatile Withdrawal withdrawal = Withdrawal.NONE;

    /**
     * What the broker knows of the other nodes, apart from replication.
     *
     * @param voters the voters of the quorum; empty if they are unknown
     * @param hasExited whether a node's process is known to have ended, so that it can neither vote nor have been elected
     * @param responds whether a node has just responded to a probe
     */
    public record Peers(List<VoterAddress> voters, Predicate<BrokerImage> hasExited, Predicate<BrokerImage> responds) {}

    /** A follower has sent a fetch. */
    public void onFetchFrom(int follower, long nowMs) {
        note(fetchedMs, follower, nowMs);
    }

    /** A leader has served a fetch. */
    public void onServedBy(int leader, long nowMs) {
        note(servedMs, leader, nowMs);
    }

    /** Every shard calls this for every fetch, so it rarely writes. */
    private static void note(Map<Integer, Long> timesMs, int peer, long nowMs) {
        Long lastMs = timesMs.get(peer);
        if (lastMs == null || nowMs - lastMs >= RESOLUTION_MS) {
            timesMs.put(peer, nowMs);
        }
    }

    public Withdrawal withdrawal() {
        return withdrawal;
    }

    /** Decides again, and returns whether the withdrawal has changed. */
    public boolean update(ClusterImage image, int brokerId, boolean hasLease, Peers peers, long nowMs) {
        leaseLostMs = hasLease ? LEASED : Math.min(leaseLostMs, nowMs);
        Withdrawal.Silence silence = hasLease ? null : silence(image, brokerId, peers, nowMs);
        if (silence != null && silence.equals(decidedSilence) && image.index() == decidedIndex) {
            return false;
        }
        decidedSilence = silence;
        decidedIndex = image.index();
        Withdrawal before = withdrawal;
        withdrawal = silence == null ? Withdrawal.NONE : Withdrawal.of(image, brokerId, silence);
        return !withdrawal.equals(before);
    }

    /** Null during the grace period, and while nobody can have been elected unnoticed. */
    private Withdrawal.@Nullable Silence silence(ClusterImage image, int brokerId, Peers peers, long nowMs) {
        Set<Integer> followers = new TreeSet<>();
        Set<Integer> leaders = new TreeSet<>();
        boolean hearsAny = false;
        for (BrokerImage peer : image.brokers().values()) {
            if (peer.brokerId() == brokerId || peer.fenced()) {
                continue;
            }
            boolean fetches = isRecent(fetchedMs.get(peer.brokerId()), nowMs);
            boolean serves = isRecent(servedMs.get(peer.brokerId()), nowMs);
            hearsAny |= fetches || serves;
            if ((fetches && serves) || peers.hasExited().test(peer)) {
                continue;
            }
            if (!fetches) {
                followers.add(peer.brokerId());
            }
            if (!serves) {
                leaders.add(peer.brokerId());
            }
        }
        return !mayHaveQuorumElsewhere(image, brokerId, peers, nowMs)
                        || nowMs - leaseLostMs < (hearsAny ? GRACE_MS : ALONE_GRACE_MS)
                ? null
                : new Withdrawal.Silence(followers, leaders);
    }

    /**
     * Whether a majority of the voters may be electing leaders without this broker. A voter that is a broker would stop fetching
     * from it after that. Any other voter that it can reach would send it the new metadata.
     */
    private boolean mayHaveQuorumElsewhere(ClusterImage image, int brokerId, Peers peers, long nowMs) {
        long unheard = peers.voters().stream()
                .filter(voter -> voter.nodeId() != brokerId && !isRecent(fetchedMs.get(voter.nodeId()), nowMs))
                .filter(voter -> {
                    BrokerImage broker = image.brokers().get(voter.nodeId());
                    return broker == null
                            ? !peers.hasExited().test(asPeer(voter))
                                    && !peers.responds().test(asPeer(voter))
                            : !peers.hasExited().test(broker);
                })
                .count();
        return peers.voters().isEmpty() || unheard > peers.voters().size() / 2;
    }

    /** A probe needs only the id and the address. */
    private static BrokerImage asPeer(VoterAddress voter) {
        UUID none = new UUID(0, 0);
        return new BrokerImage(voter.nodeId(), -1, none, voter.grpc(), "", none, true, false, false, none, 0);
    }

    private static boolean isRecent(@Nullable Long timeMs, long nowMs) {
        return timeMs != null && nowMs - timeMs < SILENCE_MS;
    }
}
