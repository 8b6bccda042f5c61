// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.runner;

import com.google.gson.Gson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** A file with one result per line, to which every invocation adds. */
final class ResultsFile {
    private static final Gson GSON = new Gson();

    private final Path path;

    ResultsFile(Path path) {
        this.path = path;
    }

    /** The results of a commit. An incomplete last line is ignored. */
    List<RunResult> read(String commit) throws IOException {
        List<RunResult> results = new ArrayList<>();
        if (Files.exists(path)) {
            String text = Files.readString(path);
            for (String line : text.substring(0, text.lastIndexOf('\n') + 1).split("\n", -1)) {
                if (!line.isBlank()) {
                    results.add(GSON.fromJson(line, RunResult.class));
                }
            }
        }
        return results.stream().filter(result -> result.commit().equals(commit)).toList();
    }

    /** Appends a result, after removing an incomplete last line. */
    void add(RunResult result) throws IOException {
        String text = Files.exists(path) ? Files.readString(path) : "";
        if (!text.isEmpty() && !text.endsWith("\n")) {
            Files.writeString(path, text.substring(0, text.lastIndexOf('\n') + 1));
        }
        Files.writeString(path, GSON.toJson(result) + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }
}
