// SPDX-License-Identifier: Apache-2.0
package io.tidemark.deployment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * The program behind {@link Workload}: {@code kafka|grpc BOOTSTRAP TOPIC REPLICAS [KEY=VALUE]...}. It writes numbers to every
 * partition of a new topic until the file {@code TOPIC.stop} exists, and then fails unless each partition holds exactly those.
 */
final class Writer {
    static final int PARTITIONS = 6;

    private static final int INTERVAL_MS = 100;

    private final WriterClient client;
    private final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final Set<String> addresses = new HashSet<>();
    private CompletableFuture<?> sent = CompletableFuture.completedFuture(null);
    private int count;

    private Writer(WriterClient client) {
        this.client = client;
    }

    public static void main(String[] arguments) {
        try {
            List<String> settings = List.of(arguments).subList(4, arguments.length);
            WriterClient client = WriterClient.of(arguments[0], arguments[1], arguments[2], settings);
            client.createTopic(Short.parseShort(arguments[3]));
            Writer writer = new Writer(client);
            writer.writeUntil(Path.of(arguments[2] + ".stop"));
            writer.verify();
            System.exit(0);
        } catch (Throwable failure) {
            failure.printStackTrace();
            System.exit(1);
        }
    }

    private void writeUntil(Path stop) throws Exception {
        addresses.addAll(client.brokerAddresses());
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        ScheduledFuture<?> writing = timer.scheduleWithFixedDelay(this::write, 0, INTERVAL_MS, TimeUnit.MILLISECONDS);
        Sandbox.waiting().forever().until(() -> Files.exists(stop) || writing.isDone() || !failures.isEmpty());
        if (writing.isDone()) {
            writing.get();
        }
        timer.shutdown();
        Sandbox.waiting().until(timer::isTerminated);
        sent.join();
    }

    /** Prints "acknowledged SENT_MS LATENCY_MS" once all partitions have acknowledged the next number. */
    private void write() {
        long sentMs = System.currentTimeMillis();
        String value = Integer.toString(count++);
        CompletableFuture<?> round = CompletableFuture.allOf(IntStream.range(0, PARTITIONS)
                        .mapToObj(partition -> client.send(partition, value))
                        .toArray(CompletableFuture<?>[]::new))
                .whenComplete((unused, failure) -> {
                    if (failure == null) {
                        System.out.println("acknowledged " + sentMs + " " + (System.currentTimeMillis() - sentMs));
                    } else {
                        failures.add(failure);
                    }
                });
        sent = CompletableFuture.allOf(sent, round);
    }

    private void verify() throws Exception {
        List<String> expected =
                IntStream.range(0, count).mapToObj(Integer::toString).toList();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            List<String> stored = client.read(partition);
            if (!stored.equals(expected)) {
                throw new IOException("wrote 0 to " + (count - 1) + ", but partition " + partition + " has " + stored);
            }
        }
        addresses.addAll(client.brokerAddresses());
        addresses.forEach(address -> System.out.println("address " + address));
    }
}
