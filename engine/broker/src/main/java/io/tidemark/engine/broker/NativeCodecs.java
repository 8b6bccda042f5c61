// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import com.github.luben.zstd.util.Native;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xerial.snappy.Snappy;

/**
 * Unpacks and loads the native libraries of the snappy and zstd codecs. Their default place, {@code java.io.tmpdir}, is mounted
 * noexec or read-only on many hardened hosts. LZ4 needs nothing: it falls back to Java.
 */
final class NativeCodecs {
    private static final Logger LOG = LoggerFactory.getLogger(NativeCodecs.class);
    private static final String SNAPPY_DIRECTORY = "org.xerial.snappy.tempdir";
    private static final String ZSTD_DIRECTORY = "ZstdTempFolder";
    private static final List<String> PROPERTIES = List.of(SNAPPY_DIRECTORY, ZSTD_DIRECTORY);
    private static final long LIBRARY_MAX_BYTES = 2 << 20;

    private static boolean isLoaded;

    private NativeCodecs() {}

    /** Points the codecs at the locked data directory if the temporary one is unusable. Keeps the operator's own choice. */
    static void prepare(Properties system, Path dataDirectory) {
        List<String> unset = PROPERTIES.stream()
                .filter(name -> system.getProperty(name) == null)
                .toList();
        Path temporary = Path.of(system.getProperty("java.io.tmpdir", "/tmp"));
        if (unset.isEmpty() || allowsExecution(temporary)) {
            return;
        }
        Path own = dataDirectory.resolve("native").toAbsolutePath();
        if (createEmpty(own) && allowsExecution(own)) {
            unset.forEach(name -> system.setProperty(name, own.toString()));
            LOG.info("Native libraries cannot be loaded from {}; the codecs use {}", temporary, own);
        } else {
            LOG.warn(
                    "Batches compressed with snappy or zstd will be refused: their native libraries can be loaded from"
                            + " neither {} nor {}. Set -Djava.io.tmpdir to a writable directory that is not mounted noexec",
                    temporary,
                    own);
        }
    }

    /**
     * A codec unpacks its library at its first use and never tries again, so a full disk or a lack of descriptors at that moment
     * would refuse its batches until a restart. If there is no room now, the first batch has the better chance.
     */
    static synchronized void load() {
        if (isLoaded) {
            return;
        }
        isLoaded = true;
        if (hasRoom(ZSTD_DIRECTORY)) {
            load("zstd", Native::load);
        }
        if (hasRoom(SNAPPY_DIRECTORY)) {
            loadSnappy();
        }
    }

    private static void load(String codec, Runnable firstUse) {
        try {
            firstUse.run();
        } catch (RuntimeException | Error unavailable) {
            // Snappy throws an error type of its own.
            LOG.warn("Batches compressed with {} will be refused: {}", codec, unavailable.toString());
        }
    }

    private static Path directoryOf(String property) {
        return Path.of(System.getProperty(property, System.getProperty("java.io.tmpdir", "/tmp")));
    }

    private static boolean hasRoom(String property) {
        return directoryOf(property).toFile().getUsableSpace() >= LIBRARY_MAX_BYTES;
    }

    /** Snappy deletes its library only at a normal exit, so it gets a directory that can be deleted at once. */
    private static void loadSnappy() {
        Path usual = directoryOf(SNAPPY_DIRECTORY);
        try {
            Path own = Files.createTempDirectory(usual, "tidemark-snappy");
            String chosen = System.setProperty(SNAPPY_DIRECTORY, own.toString());
            load("snappy", () -> Snappy.maxCompressedLength(0));
            System.getProperties().compute(SNAPPY_DIRECTORY, (name, temporary) -> chosen);
            try (DirectoryStream<Path> libraries = Files.newDirectoryStream(own)) {
                for (Path library : libraries) {
                    Files.delete(library);
                }
            }
            Files.delete(own);
        } catch (IOException unusable) {
            LOG.debug("Failed to use a directory in {} for the snappy library", usual, unusable);
        }
    }

    /** A killed process leaves its libraries behind. */
    private static boolean createEmpty(Path directory) {
        try (DirectoryStream<Path> libraries = Files.newDirectoryStream(Files.createDirectories(directory), "*.so")) {
            for (Path library : libraries) {
                Files.delete(library);
            }
            return true;
        } catch (IOException unusable) {
            return false;
        }
    }

    /** On a noexec mount, access(2) denies execution whatever a file's mode is. */
    private static boolean allowsExecution(Path directory) {
        try {
            Path probe = Files.createTempFile(directory, "tidemark-probe", ".so");
            try {
                return probe.toFile().setExecutable(true) && Files.isExecutable(probe);
            } finally {
                Files.delete(probe);
            }
        } catch (IOException unusable) {
            return false;
        }
    }
}
