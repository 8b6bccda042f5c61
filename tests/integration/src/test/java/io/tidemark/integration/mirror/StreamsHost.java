// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import io.tidemark.integration.kafka.KafkaProgram;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A process with four Streams applications: with default and with transactional stores, each alone and with a standby instance.
 * Their state directories outlast the process.
 */
final class StreamsHost implements AutoCloseable {
    private static final Path SOURCE =
            Path.of("src/test/resources/kafka/Counters.java").toAbsolutePath();

    /** Streams usually handles a corrupted task within a second. */
    private static final Duration IDLE = Duration.ofSeconds(20);

    final List<String> applications;
    private final Map<IdleTasks.Task, Long> idleSinceNanos = new HashMap<>();
    private final Set<IdleTasks.Task> restarted = new HashSet<>();
    private final List<String> instances;
    private final Path directory;
    private final String bootstrap;
    private @Nullable KafkaProgram program;

    StreamsHost(String name, Path directory, String bootstrap) {
        this.directory = directory;
        this.bootstrap = bootstrap;
        applications = Stream.of("default", "transactional", "default-standby", "transactional-standby")
                .map(kind -> name + "-" + kind)
                .toList();
        instances = applications.stream()
                .flatMap(id -> id.endsWith("standby") ? Stream.of(id + "/1", id + "/2") : Stream.of(id + "/1"))
                .toList();
    }

    void start() throws IOException {
        program = new KafkaProgram(directory, SOURCE + " " + bootstrap + " " + String.join(" ", instances));
    }

    void stop() throws IOException, InterruptedException {
        Objects.requireNonNull(program).finish("");
    }

    void kill() {
        if (program != null) {
            program.close();
        }
    }

    /** Does what the manual advises for {@link IdleTasks}, once for each such task. */
    void restartIdleInstances() throws IOException {
        for (IdleTasks.Task task : IdleTasks.in(output())) {
            long seenNanos = idleSinceNanos.computeIfAbsent(task, first -> System.nanoTime());
            if (System.nanoTime() - seenNanos > IDLE.toNanos() && restarted.add(task)) {
                Objects.requireNonNull(program).send(task.instance() + "\n");
            }
        }
    }

    /** The counts by key that each instance last reported. */
    Map<String, String> stores() throws IOException {
        Map<String, String> stores = new TreeMap<>();
        instances.forEach(instance -> stores.put(instance, "no report"));
        lines("store", 3).forEach(words -> stores.put(words[1], words[2]));
        return stores;
    }

    /** The partitions that each instance has read from offset 0 since the process started. */
    Map<String, Set<Integer>> rebuilt() throws IOException {
        return lines("start", 4)
                .filter(words -> words[3].equals("0"))
                .collect(Collectors.groupingBy(
                        words -> words[1], Collectors.mapping(words -> Integer.valueOf(words[2]), Collectors.toSet())));
    }

    int instanceCount() {
        return instances.size();
    }

    String output() throws IOException {
        return Objects.requireNonNull(program).output();
    }

    private Stream<String[]> lines(String kind, int words) throws IOException {
        return output().lines()
                .filter(line -> line.startsWith(kind + " "))
                .map(line -> line.split(" ", words))
                .filter(line -> line.length == words);
    }

    @Override
    public void close() {
        kill();
    }
}
