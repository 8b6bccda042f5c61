// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.security;

import io.tidemark.chaos.process.NodePlan;
import io.tidemark.chaos.process.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Rotates every node's certificate and checks that ACLs are enforced while faults occur. Does nothing on a plaintext cluster. */
public final class SecurityWorkload implements AutoCloseable {
    /** Violated if a responsive node keeps serving a replaced certificate. */
    public static final String CERTIFICATES_ARE_RELOADED = "CertificatesAreReloaded";
    /** Violated if a user without ACLs is served. */
    public static final String ACLS_ARE_ENFORCED = "AclsAreEnforced";

    private static final long STEP_MS = 250;
    private static final int STEPS_PER_ROTATION = 32;

    private final ProcessCluster cluster;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final List<Future<Observed>> nodes = new ArrayList<>();

    private record Observed(String node, CertificateRotation rotation, int denials, int admissions) {}

    /** Starts nothing yet. */
    public SecurityWorkload(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    /** Starts one thread per node. The topic must exist. */
    public void start(String topic) {
        if (cluster.setup().isSecure()) {
            cluster.nodes().forEach(node -> nodes.add(threads.submit(() -> run(node, topic))));
        }
    }

    private Observed run(NodePlan node, String topic) throws IOException, InterruptedException {
        CertificateRotation rotation = new CertificateRotation(cluster, node);
        try (Outsider outsider = new Outsider(cluster.credentials(), node, topic)) {
            for (int step = 1; !stopping.await(STEP_MS, TimeUnit.MILLISECONDS); step++) {
                outsider.step();
                if (step % STEPS_PER_ROTATION == 0) {
                    rotation.step();
                }
            }
            return new Observed("node " + node.nodeId(), rotation, outsider.denials(), outsider.admissions());
        }
    }

    /**
     * Stops, and writes the evidence to {@code security.txt} in the run's directory.
     *
     * @param violated receives the name of a violated property and what was seen
     * @param unproven receives what the run failed to exercise
     */
    public void finish(BiConsumer<String, String> violated, Consumer<String> unproven)
            throws IOException, InterruptedException {
        stopping.countDown();
        List<String> evidence = new ArrayList<>();
        for (Future<Observed> node : nodes) {
            Observed seen;
            try {
                seen = node.get();
            } catch (ExecutionException e) {
                throw new IOException("the security workload failed: " + e.getCause(), e);
            }
            String counts =
                    seen.node + ": " + seen.rotation.reloads().size() + " certificates reloaded without a restart, "
                            + seen.denials + " requests of the outsider denied, " + seen.admissions + " served";
            evidence.add(counts);
            evidence.addAll(seen.rotation.reloads());
            seen.rotation.violations().forEach(line -> violated.accept(CERTIFICATES_ARE_RELOADED, line));
            if (seen.admissions > 0) {
                violated.accept(ACLS_ARE_ENFORCED, counts);
            }
            if (seen.denials == 0 || seen.rotation.reloads().isEmpty()) {
                unproven.accept(counts);
            }
        }
        if (!evidence.isEmpty()) {
            Files.write(cluster.setup().directory().resolve("security.txt"), evidence);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
