// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts clusters in a directory, and runs the {@code tidemark} command there. Its words are split at spaces. */
record Operator(Path directory) {
    NewCluster cluster(String name, int nodes) throws IOException {
        return new NewCluster(Files.createDirectory(directory.resolve(name)), nodes);
    }

    /** Requires exit code 0. */
    void run(String words, NewCluster cluster) throws IOException, InterruptedException {
        System.out.println("tidemark " + words + "\n" + run(words + option(cluster)));
    }

    /** Requires exit code 0, and returns the output. */
    String run(String words) throws IOException, InterruptedException {
        Program command = start(words);
        command.finish();
        return command.output();
    }

    Program start(String words, NewCluster cluster) throws IOException {
        return start(words + option(cluster));
    }

    private Program start(String words) throws IOException {
        List<String> command = new ArrayList<>(List.of("bash", System.getProperty("tidemark.home") + "/tidemark"));
        command.addAll(List.of(words.split(" ", -1)));
        return new Program(directory, command);
    }

    private String option(NewCluster cluster) {
        return " --cluster " + directory.relativize(Path.of(cluster.directory()));
    }
}
