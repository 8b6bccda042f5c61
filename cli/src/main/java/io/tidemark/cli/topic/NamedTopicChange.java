// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.topic;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.ErrorCode;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** A command that changes one topic and prints one line. */
abstract class NamedTopicChange implements Callable<Integer> {
    private final Session session;
    private final String done;

    @Parameters(index = "0", paramLabel = "NAME", description = "Topic.")
    private String name = "";

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    /** With the word that names the topic in JSON once it is done. */
    NamedTopicChange(Session session, String done) {
        this.session = session;
        this.done = done;
    }

    abstract void change(Admin admin, String topic);

    /** Whether a topic that does not exist is no error. */
    boolean allowsAbsence() {
        return false;
    }

    /** The line to print on success. */
    abstract String line(String topic);

    @Override
    public final Integer call() {
        try (Admin admin = session.clients().admin(cluster.clientConfig(Map.of()))) {
            change(admin, name);
        } catch (TidemarkException refused) {
            if (!allowsAbsence() || refused.code() != ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION) {
                throw refused;
            }
            return TopicText.printAbsent(session.terminal(), output, name);
        }
        if (output.isJson()) {
            session.terminal().json(Map.of(done, name));
        } else {
            session.terminal().line(line(name));
        }
        return ExitCode.OK;
    }
}
