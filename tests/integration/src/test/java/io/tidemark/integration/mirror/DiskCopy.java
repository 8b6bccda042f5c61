// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A copy of a stopped node's data directory. */
public record DiskCopy(Path original, Path copy) {
    public static DiskCopy take(Path original, Path copy) throws IOException {
        copyTree(original, copy);
        return new DiskCopy(original, copy);
    }

    public void putBack() throws IOException {
        deleteTree(original);
        copyTree(copy, original);
    }

    public void delete() throws IOException {
        deleteTree(copy);
    }

    private static void deleteTree(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
