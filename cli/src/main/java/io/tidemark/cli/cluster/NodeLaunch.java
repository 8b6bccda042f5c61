// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

import io.tidemark.cli.terminal.Home;
import io.tidemark.cli.terminal.JavaCommandLine;
import java.nio.file.Path;
import java.util.List;

/** How local clusters, demos and the chaos tests start a node's JVM, so that all of them run the shipped options. */
public final class NodeLaunch {
    private NodeLaunch() {}

    /** The JVM options of every node. The caller adds a memory profile and the command. */
    public static JavaCommandLine jvm(Home home) {
        return JavaCommandLine.in(home)
                .options("jvm.options")
                .option("-Dlogback.configurationFile=" + home.file("conf", "logback.xml"));
    }

    /** A process that takes no settings from the environment, and appends its output to {@code log}. */
    public static ProcessBuilder process(List<String> command, Path directory, Path log) {
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeIf(name -> name.startsWith("TIDEMARK_") || name.startsWith("KAFKA_"));
        builder.environment().put("MALLOC_ARENA_MAX", "2");
        return builder.directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    }
}
