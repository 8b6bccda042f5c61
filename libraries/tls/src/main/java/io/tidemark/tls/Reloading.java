// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A value that is loaded from files, and replaced when they change and the new value is valid. It compares contents, because
 * modification times miss swapped symbolic links and restored files. Thread-safe.
 *
 * @param <T> an immutable value
 */
final class Reloading<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Reloading.class);

    private final List<Path> files;
    private final Loader<T> loader;
    private final AtomicLong failures = new AtomicLong();
    private volatile T current;
    private volatile String error = "";
    private List<Long> loadedChecksums;

    interface Loader<T> {
        T load() throws TlsException;
    }

    /** @param files null entries are ignored */
    Reloading(Loader<T> loader, @Nullable Path... files) throws TlsException {
        this.files = Stream.of(files).filter(Objects::nonNull).distinct().toList();
        this.loader = loader;
        loadedChecksums = checksums();
        current = loader.load();
    }

    T current() {
        return current;
    }

    /** Reads the files and returns the value to use. Rejected files are retried, since a certificate may become valid. */
    synchronized T reload() {
        try {
            List<Long> checksums = checksums();
            if (!checksums.equals(loadedChecksums)) {
                current = loader.load();
                loadedChecksums = checksums;
                LOG.info("Reloaded the TLS files {}", files);
            }
            error = "";
        } catch (TlsException | RuntimeException e) {
            onFailure(e instanceof TlsException ? String.valueOf(e.getMessage()) : e.toString());
        }
        return current;
    }

    /** Logs a repeated failure only once. */
    private void onFailure(String reason) {
        if (!reason.equals(error)) {
            LOG.warn("Failed to reload the TLS files; the previous ones stay in use: {}", reason);
        }
        failures.incrementAndGet();
        error = reason;
    }

    /** Why the last reload failed; empty if it succeeded. */
    String error() {
        return error;
    }

    long failures() {
        return failures.get();
    }

    private List<Long> checksums() throws TlsException {
        List<Long> checksums = new ArrayList<>();
        for (Path file : files) {
            CRC32C checksum = new CRC32C();
            checksum.update(Pem.read(file));
            checksums.add(checksum.getValue());
        }
        return checksums;
    }
}
