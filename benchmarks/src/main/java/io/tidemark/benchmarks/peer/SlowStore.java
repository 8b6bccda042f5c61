// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import io.tidemark.backup.store.StoreProvider;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;

/** A directory that stands for an object store, and the plugins through which each system's nodes reach it with a delay. */
record SlowStore(Path directory, int delayMs) {
    /** A new directory for a cluster, if the run needs a store. */
    static Optional<SlowStore> create(Setup setup, Path cluster) throws IOException {
        if (setup.store().isEmpty()) {
            return Optional.empty();
        }
        Setup.Store store = setup.store().get();
        Path parent = Files.createDirectories(store.parent().orElse(cluster));
        return Optional.of(new SlowStore(Files.createTempDirectory(parent, "store-"), store.delayMs()));
    }

    String tidemarkUrl() {
        return DelayedStoreProvider.url(directory, delayMs);
    }

    /** Makes a distribution of links to {@code home}, with the store's provider among its libraries. */
    static Path tidemarkHome(Path home, Path cluster) throws IOException {
        Path copy = cluster.resolve("distribution");
        link(home, copy, Set.of("lib", "tidemark"));
        link(home.resolve("lib"), copy.resolve("lib"), Set.of());
        // The launcher would follow a link to its own distribution.
        Files.copy(home.resolve("tidemark"), copy.resolve("tidemark"));
        try (JarOutputStream jar =
                new JarOutputStream(Files.newOutputStream(copy.resolve("lib").resolve("delayed-store.jar")))) {
            add(jar, DelayedStoreProvider.class);
            jar.putNextEntry(new JarEntry("META-INF/services/" + StoreProvider.class.getName()));
            jar.write(DelayedStoreProvider.class.getName().getBytes(StandardCharsets.UTF_8));
        }
        return copy;
    }

    /** Installs the plugin in the cluster's directory, and returns the broker settings that load it. */
    Map<String, String> kafkaSettings(Path testFixtures, Path cluster) throws IOException {
        Path plugins = Files.createDirectories(cluster.resolve("plugins"));
        Files.createSymbolicLink(plugins.resolve("fixtures.jar"), testFixtures);
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(plugins.resolve("delayed-store.jar")))) {
            add(jar, DelayedKafkaStore.class);
        }
        return Map.of(
                "remote.log.storage.system.enable",
                "true",
                "remote.log.storage.manager.class.name",
                DelayedKafkaStore.class.getName(),
                "remote.log.storage.manager.class.path",
                plugins + "/*",
                "rsm.config.dir",
                directory.toString(),
                "rsm.config.delay.ms",
                String.valueOf(delayMs),
                "remote.log.metadata.manager.listener.name",
                "PLAINTEXT",
                "rlmm.config.remote.log.metadata.topic.num.partitions",
                "3");
    }

    private static void link(Path from, Path to, Set<String> except) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> entries = Files.list(from)) {
            for (Path entry : entries.toList()) {
                String name = String.valueOf(entry.getFileName());
                if (!except.contains(name)) {
                    Files.createSymbolicLink(to.resolve(name), entry);
                }
            }
        }
    }

    private static void add(JarOutputStream jar, Class<?> outer) throws IOException {
        for (Class<?> type : outer.getNestMembers()) {
            String name = type.getName().replace('.', '/') + ".class";
            try (InputStream bytes = Objects.requireNonNull(type.getResourceAsStream("/" + name))) {
                jar.putNextEntry(new JarEntry(name));
                bytes.transferTo(jar);
            }
        }
    }
}
