// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.workload;

import io.tidemark.v1.ErrorCode;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A client of one node that uses the cluster metadata as a register. Each read first sends a config change through the
 * controller ({@link #touch}), so that the node's metadata is at least as recent as the start of the read.
 */
abstract class MetadataRegisterClient implements Runnable {
    private static final String TOUCHED = "delete.retention.ms";
    private static final long LEAST_VALUE = 10_000_000;

    final ClientContext context;
    final Generator generator;
    final RecordedProcess process;
    private final AtomicLong nextValue;
    private final String address;
    private final long pauseMeanMs;

    MetadataRegisterClient(
            ClientContext context, Generator generator, AtomicLong nextValue, String address, long pauseMeanMs) {
        this.context = context;
        this.generator = generator;
        this.process = new RecordedProcess(context);
        this.nextValue = nextValue;
        this.address = address;
        this.pauseMeanMs = pauseMeanMs;
    }

    @Override
    public void run() {
        try (NodeCalls node = new NodeCalls(address, context.plan().config())) {
            while (!context.isStopping()) {
                work(node);
                context.pause(generator.pauseNanos(pauseMeanMs));
            }
        }
    }

    /** Reads, or writes, or both. */
    abstract void work(NodeCalls node);

    /** Returns a value that has never been written. */
    long newValue() {
        return LEAST_VALUE + nextValue.incrementAndGet();
    }

    ErrorCode touch(NodeCalls node) {
        return node.set(context.plan().registerTopic(), TOUCHED, newValue());
    }
}
