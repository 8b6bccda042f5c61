// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.admin.MirrorAdmin;
import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.MirrorDescription;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The commands that change or delete a link. */
final class LinkEdits {
    private LinkEdits() {}

    @Command(name = "alter", description = "Change a link's throttle or the addresses of its source.")
    static final class Alter extends LinkCommand {
        @Option(
                names = "--throttle",
                paramLabel = "RATE",
                converter = Units.ByteRate.class,
                description = "Limit for each target broker, such as 10MB/s; 0 for none.")
        private @Nullable Long throttle;

        @Option(
                names = "--source",
                paramLabel = "HOST:PORT[,...]",
                description = "New addresses of the same source cluster.")
        private @Nullable String source;

        Alter(Session session) {
            super(session);
        }

        @Override
        int run(MirrorAdmin mirrors) {
            if (throttle == null && source == null) {
                throw CommandException.usage("nothing to change: pass --throttle or --source");
            }
            var request = AlterMirrorRequest.newBuilder().setName(name);
            Optional.ofNullable(throttle).ifPresent(request::setThrottleBytesPerS);
            Optional.ofNullable(source).ifPresent(request::setSource);
            return confirm(mirrors.alter(request.build()), "Changed mirror " + name + ".");
        }
    }

    @Command(name = "pause", description = "Stop copying. The recovery point ages until the link is resumed.")
    static final class Pause extends LinkCommand {
        Pause(Session session) {
            super(session);
        }

        @Override
        int run(MirrorAdmin mirrors) {
            return confirm(mirrors.pause(name), "Paused mirror " + name + ".");
        }
    }

    @Command(name = "resume", description = "Continue a paused link.")
    static final class Resume extends LinkCommand {
        Resume(Session session) {
            super(session);
        }

        @Override
        int run(MirrorAdmin mirrors) {
            return confirm(mirrors.resume(name), "Resumed mirror " + name + ".");
        }
    }

    @Command(
            name = "delete",
            description = "Delete a link and keep its topics. Those that were not promoted become read-only.")
    static final class Delete extends LinkCommand {
        @Mixin
        private ConsentOptions consent = new ConsentOptions();

        Delete(Session session) {
            super(session);
        }

        record Report(String name, boolean deleted, List<String> keptTopics) {}

        @Override
        int run(MirrorAdmin mirrors) {
            MirrorDescription mirror = mirrors.describe(name);
            String consequence =
                    switch (mirror.getLink().getPhase()) {
                        case MIRROR_PHASE_MIRRORING -> ", stop copying and leave its topics read-only";
                        case MIRROR_PHASE_DRAINING ->
                            " and leave its topics read-only on both clusters ('tidemark mirror abort' avoids that)";
                        case MIRROR_PHASE_FAILING_OVER, MIRROR_PHASE_FAILED_OVER ->
                            ", which is needed to fence the old source and to fail back";
                        default -> "";
                    };
            boolean confirmed = consent.isGiven(terminal, "delete mirror " + name + consequence);
            if (confirmed) {
                mirrors.delete(name);
            }
            if (output.isJson()) {
                terminal.json(new Report(name, confirmed, List.copyOf(mirror.getTopicsList())));
            } else if (confirmed) {
                terminal.line("Deleted mirror " + name + ". Its topics are kept.");
            }
            return ExitCode.OK;
        }
    }
}
