// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.ErasureProof;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds the erasures that {@code topic erasures} has listed as pending for too long. */
final class ErasureCheckup {
    /** A daily prune has run by then. */
    private static final long PENDING_MAX_MS = 2 * 86_400_000L;

    private ErasureCheckup() {}

    /** Of these topics, or of all if there is none. Empty if the cluster cannot be asked, because other findings give the cause. */
    static List<Finding> run(Admin admin, List<String> topics, long nowMs) {
        try {
            return admin.listErasures().isEmpty()
                    ? List.of()
                    : run(ErasureProof.possiblyStale(admin).erasures(""), topics, nowMs);
        } catch (TidemarkException e) {
            return List.of();
        }
    }

    /** One finding for each topic, with its oldest such erasure. */
    static List<Finding> run(List<ErasureProof.Erasure> erasures, List<String> topics, long nowMs) {
        Map<String, Finding> findings = new LinkedHashMap<>();
        erasures.stream()
                .filter(erasure -> !erasure.clean() && nowMs - erasure.timeMs() > PENDING_MAX_MS)
                .filter(erasure -> topics.isEmpty() || topics.contains(erasure.topic()))
                .forEach(erasure -> findings.putIfAbsent(
                        erasure.topic(),
                        new Finding(
                                FindingCode.TOPIC_ERASURE_PENDING,
                                Resource.topic(erasure.topic()),
                                "has a copy that may still have the records that were erased at "
                                        + Instant.ofEpochMilli(erasure.timeMs()),
                                "run 'tidemark topic erasures' for the copy and the cause")));
        return List.copyOf(findings.values());
    }
}
