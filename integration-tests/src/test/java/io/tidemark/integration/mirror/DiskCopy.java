// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A copy of a stopped node's data directory. */
record DiskCopy(Path original, Path copy) {
    static DiskCopy take(Path original, Path copy) throws IOException {
        copyTree(original, copy);
        return new DiskCopy(original, copy);
    }

    void putBack() throws IOException {
        try (Stream<Path> files = Files.walk(original)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
        copyTree(copy, original);
    }

    private static void copyTree(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
