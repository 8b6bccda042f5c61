// SPDX-License-Identifier: Apache-2.0
package io.tidemark.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A {@link Writer} that runs in a sandbox, on a topic of its own. */
final class Workload {
    private static final AtomicInteger TOPICS = new AtomicInteger();

    final String topic = "numbers-" + TOPICS.incrementAndGet();
    private final Sandbox sandbox;
    private final Sandbox.Job job;
    private long sinceMs;

    /**
     * Starts it and waits for the first acknowledgements.
     *
     * @param java the command that starts a JVM
     * @param client the protocol and the bootstrap servers
     */
    Workload(Sandbox sandbox, String java, String client, int replicas, String settings) {
        this.sandbox = sandbox;
        job = sandbox.start("%s -cp \"$TEST_CLASS_PATH\" %s %s %s %d %s"
                .formatted(java, Writer.class.getName(), client, topic, replicas, settings));
        awaitProgress();
        sinceMs = System.currentTimeMillis();
    }

    Workload(Sandbox sandbox, String client, int replicas) {
        this(sandbox, "java", client, replicas, "");
    }

    /** Waits until every partition has acknowledged a record that was sent after this call. */
    void awaitProgress() {
        long nowMs = System.currentTimeMillis();
        Sandbox.waiting().until(() -> job.hasEnded() || rounds(nowMs).findAny().isPresent());
        assertThat(job.hasEnded()).as("the writer ended: %s", job.read(".err")).isFalse();
    }

    /** Waits for progress, and prints the longest wait for an acknowledgement since the previous stage. */
    void survived(String stage) {
        awaitProgress();
        long longestMs = rounds(sinceMs).mapToLong(Round::latencyMs).max().orElseThrow();
        System.out.println("Longest pause of " + topic + " during " + stage + ": " + longestMs + " ms");
        sinceMs = System.currentTimeMillis();
    }

    /** Checks that no write failed and that each is stored once, in order. Returns the broker addresses that the client got. */
    List<String> verify() throws IOException {
        Files.createFile(sandbox.directory.resolve(topic + ".stop"));
        assertThat(job.exitCode()).as("%s", job.read(".err")).isZero();
        return job.read(".out")
                .lines()
                .filter(line -> line.startsWith("address "))
                .map(line -> line.substring("address ".length()))
                .toList();
    }

    private record Round(long sentMs, long latencyMs) {}

    private Stream<Round> rounds(long fromMs) {
        return job.read(".out")
                .lines()
                .filter(line -> line.matches("acknowledged \\d+ \\d+"))
                .map(line -> line.split(" ", -1))
                .map(words -> new Round(Long.parseLong(words[1]), Long.parseLong(words[2])))
                .filter(round -> round.sentMs() >= fromMs);
    }
}
