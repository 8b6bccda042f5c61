// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.ClusterCommand.BrokerLife;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Demotion;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The health reports that the active controller has received, and what they show about each broker. In memory only. */
final class HealthEvidence {
    private final int leaseMs;
    private final SortedMap<Integer, Received> latest = new TreeMap<>();

    /**
     * A broker's latest report.
     *
     * @param sinceMs since when its heartbeats have arrived without a gap of a lease
     * @param excusedUntilMs until when its slow storage explains a silent listener, because network threads also append; its
     *     own checks then decide whether it is stalled or only short of CPU
     */
    private record Received(long brokerEpoch, HealthReport report, long atMs, long sinceMs, long excusedUntilMs) {}

    /**
     * The condition of one broker.
     *
     * @param storage its storage, by its own report
     * @param inbound whether others reach it, by the most favourable witness
     * @param outbound whether it reaches others, by its most successful probe
     * @param diskFull whether its coordinators lack disk space
     */
    record Condition(HealthGrade storage, HealthGrade inbound, HealthGrade outbound, boolean diskFull) {
        /** The grade of everything but the disk's space. */
        HealthGrade grade() {
            return storage.worse(inbound);
        }

        /** The demotion that fits a broker whose grade is {@code FAILED}, or else whose disk is full. */
        Demotion.State failure() {
            if (grade() != HealthGrade.FAILED) {
                return Demotion.State.DISK_FULL;
            }
            if (storage == HealthGrade.FAILED) {
                return Demotion.State.STALLED;
            }
            return outbound == HealthGrade.FAILED ? Demotion.State.ISOLATED : Demotion.State.UNREACHABLE;
        }
    }

    HealthEvidence(int leaseMs) {
        this.leaseMs = leaseMs;
    }

    void add(BrokerLife broker, HealthReport report, long nowMs) {
        Received before = latest.get(broker.brokerId());
        long sinceMs = before != null && before.brokerEpoch == broker.brokerEpoch() && nowMs - before.atMs < leaseMs
                ? before.sinceMs
                : nowMs;
        long excusedUntilMs = before == null ? nowMs : before.excusedUntilMs;
        if (report.storage() != HealthGrade.OK) {
            excusedUntilMs = nowMs + leaseMs / 2;
        }
        latest.put(broker.brokerId(), new Received(broker.brokerEpoch(), report, nowMs, sinceMs, excusedUntilMs));
    }

    /**
     * The conditions of the unfenced brokers that send heartbeats. A broker that has only just resumed its heartbeats is
     * left out, because the reports of its witnesses may still describe the time in which it was away.
     */
    SortedMap<Integer, Condition> conditions(ClusterImage image, long nowMs) {
        latest.entrySet().removeIf(entry -> {
            BrokerImage broker = image.brokers().get(entry.getKey());
            return broker == null
                    || !broker.isEligible()
                    || broker.brokerEpoch() != entry.getValue().brokerEpoch
                    || nowMs - entry.getValue().atMs >= leaseMs;
        });
        Map<Integer, HealthGrade> inbound = new TreeMap<>();
        for (Received witness : latest.values()) {
            witness.report.peers().forEach((peer, grade) -> inbound.merge(peer, grade, HealthGrade::better));
        }
        SortedMap<Integer, Condition> conditions = new TreeMap<>();
        latest.forEach((brokerId, own) -> {
            if (nowMs - own.sinceMs >= leaseMs / 3) {
                HealthGrade outbound = own.report.peers().values().stream()
                        .reduce(HealthGrade::better)
                        .orElse(HealthGrade.OK);
                HealthGrade reached = inbound.getOrDefault(brokerId, HealthGrade.OK);
                conditions.put(
                        brokerId,
                        new Condition(
                                own.report.storage(),
                                nowMs < own.excusedUntilMs ? reached.better(HealthGrade.SLOW) : reached,
                                outbound,
                                own.report.diskFull()));
            }
        });
        return conditions;
    }
}
