// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.health;

import io.tidemark.metadata.control.HealthGrade;
import io.tidemark.metadata.control.HealthReport;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Probes the next few live brokers in the ring of broker ids, so that every broker has several witnesses and the cost per
 * broker does not grow with the cluster. At most one probe per peer is in flight. Used by one thread.
 */
final class PeerChecks {
    /** The first response also pays for name resolution, the connection and class loading on both sides. */
    private static final int FIRST_RESPONSE_TIMEOUTS = 3;

    private static final long NOT_WAITING = -1;

    private final int brokerId;
    private final long timeoutMs;
    private final long intervalMs;
    private final PeerProbe probe;
    private final SortedMap<Integer, Peer> peers = new TreeMap<>();

    PeerChecks(int brokerId, long timeoutMs, long intervalMs, PeerProbe probe) {
        this.brokerId = brokerId;
        this.timeoutMs = timeoutMs;
        this.intervalMs = intervalMs;
        this.probe = probe;
    }

    /** Sends the probes that are due and grades the peers. One whose first probe has only just left has no grade. */
    SortedMap<Integer, HealthGrade> check(ClusterImage image, long nowMs) {
        List<BrokerImage> targets = image.brokers().values().stream()
                .filter(broker -> broker.brokerId() != brokerId && broker.isEligible())
                .sorted(Comparator.comparing(broker -> broker.brokerId() < brokerId))
                .limit(HealthReport.MAX_PEERS)
                .toList();
        peers.values().removeIf(peer -> peer.isReplacedIn(image));
        SortedMap<Integer, HealthGrade> grades = new TreeMap<>();
        for (BrokerImage target : targets) {
            Peer peer = peers.computeIfAbsent(target.brokerId(), id -> new Peer(target));
            HealthGrade grade = peer.check(nowMs);
            if (grade != HealthGrade.OK || peer.hasResponded) {
                grades.put(target.brokerId(), grade);
            }
        }
        return grades;
    }

    private final class Peer {
        private final BrokerImage broker;
        private @Nullable CompletableFuture<Boolean> inFlight;
        private long waitingSinceMs = NOT_WAITING;
        private long nextProbeMs;
        private long checkedAtMs;
        private boolean hasResponded;

        Peer(BrokerImage broker) {
            this.broker = broker;
        }

        boolean isReplacedIn(ClusterImage image) {
            BrokerImage registered = image.brokers().get(broker.brokerId());
            return registered == null || registered.brokerEpoch() != broker.brokerEpoch();
        }

        HealthGrade check(long nowMs) {
            if (nowMs - checkedAtMs > intervalMs && waitingSinceMs != NOT_WAITING) {
                // The peer was not probed for a while, for example because it was fenced: earlier silence proves
                // nothing.
                waitingSinceMs = nowMs;
            }
            checkedAtMs = nowMs;
            collectResult();
            if (inFlight == null && nowMs >= nextProbeMs) {
                nextProbeMs = nowMs + intervalMs;
                waitingSinceMs = waitingSinceMs == NOT_WAITING ? nowMs : waitingSinceMs;
                inFlight = probe.probe(broker);
            }
            long waitedMs = waitingSinceMs == NOT_WAITING ? 0 : nowMs - waitingSinceMs;
            HealthGrade grade = HealthGrade.of(waitedMs, timeoutMs);
            boolean isConnecting = !hasResponded && waitedMs < FIRST_RESPONSE_TIMEOUTS * timeoutMs;
            return grade == HealthGrade.FAILED && isConnecting ? HealthGrade.SLOW : grade;
        }

        private void collectResult() {
            CompletableFuture<Boolean> result = inFlight;
            if (result != null && result.isDone()) {
                inFlight = null;
                if (!result.isCompletedExceptionally() && result.join()) {
                    hasResponded = true;
                    waitingSinceMs = NOT_WAITING;
                }
            }
        }
    }
}
