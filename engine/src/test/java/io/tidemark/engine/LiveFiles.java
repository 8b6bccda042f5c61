// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Lists a directory tree that an open log is changing. {@code Files.walk} fails if a file disappears while it runs. */
public final class LiveFiles {
    private LiveFiles() {}

    /** The files and directories below {@code directory} whose names end with the suffix. */
    public static List<Path> endingWith(Path directory, String suffix) {
        return below(directory.toFile())
                .filter(file -> file.getName().endsWith(suffix))
                .map(File::toPath)
                .toList();
    }

    private static Stream<File> below(File directory) {
        File[] entries = directory.listFiles();
        return entries == null
                ? Stream.empty()
                : Stream.of(entries).flatMap(entry -> Stream.concat(Stream.of(entry), below(entry)));
    }
}
