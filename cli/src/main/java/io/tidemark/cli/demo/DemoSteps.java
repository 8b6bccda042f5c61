// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import io.tidemark.cli.cluster.LocalCluster;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.MonotonicClock;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** The steps that several demos take. */
final class DemoSteps {
    static final long WAIT_LIMIT_MS = 120_000;
    private static final long POLL_NANOS = 50_000_000;

    private DemoSteps() {}

    /** Starts the nodes of a site, and returns its address once they are ready. */
    static ClientConfig start(Narrator narrator, String site, LocalCluster nodes) throws IOException {
        String bootstrap = nodes.layout().bootstrap();
        narrator.tell(site, "starting " + DemoPlan.NODE_COUNT + " nodes at " + bootstrap);
        nodes.startAll();
        nodes.awaitReady();
        return ClientConfig.of(bootstrap);
    }

    /** A request that fails counts as not yet, because the demos stop nodes. */
    static void await(String goal, BooleanSupplier condition) {
        long deadlineMs = MonotonicClock.nowMs() + WAIT_LIMIT_MS;
        String problem = "";
        while (MonotonicClock.nowMs() < deadlineMs && !Thread.currentThread().isInterrupted()) {
            try {
                if (condition.getAsBoolean()) {
                    return;
                }
            } catch (TidemarkException e) {
                problem = ": " + e.getMessage();
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        throw CommandException.failed("gave up waiting for " + goal + problem);
    }
}
