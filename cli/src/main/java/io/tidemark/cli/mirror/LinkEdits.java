// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.PlanWarnings;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.admin.MirrorAdmin;
import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.MirrorAccess;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPatterns;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.WarningCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The commands that change or delete a link. */
final class LinkEdits {
    private LinkEdits() {}

    /** A copy that leaves its link without a promotion is no longer subject to the cut. */
    private static List<PlanWarning> tornWarning(MirrorDescription mirror, List<String> leaving) {
        return mirror.getPartitionsList().stream()
                .filter(partition -> partition.getHasTransactions() && leaving.contains(partition.getTopic()))
                .limit(1)
                .map(
                        partition -> WarningCode.COPY_LEAVES_LINK.of(
                                leaving,
                                "A transaction can be torn: outside the mirror, topics such as "
                                        + partition.getTopic()
                                        + " show all copied records. Only a failover or a switchover keeps transactions whole."))
                .toList();
    }

    @Command(
            name = "alter",
            description =
                    "Change a link's filters, throttle or source addresses. A filter option replaces that whole filter, and an empty value clears it. The options for users, quotas and ACLs replace all earlier ones.")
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

        @Option(
                names = "--topic",
                paramLabel = "REGEX",
                description = "Topics to copy; may be repeated. The copies of all others become read-only.")
        private List<String> topics = new ArrayList<>();

        @Option(names = "--exclude-topic", paramLabel = "REGEX", description = "Topics to leave out; may be repeated.")
        private List<String> excludeTopics = new ArrayList<>();

        @Option(names = "--group", paramLabel = "REGEX", description = "Groups whose offsets to copy; may be repeated.")
        private List<String> groups = new ArrayList<>();

        @Option(names = "--exclude-group", paramLabel = "REGEX", description = "Groups to leave out; may be repeated.")
        private List<String> excludeGroups = new ArrayList<>();

        @Mixin
        private AccessOptions access = new AccessOptions();

        @Option(
                names = "--no-sync-access",
                description = "Stop copying passwords, quotas and the ACLs of users. The copies stay.")
        private boolean noAccess;

        @Option(
                names = "--overwrite-access",
                description =
                        "After a failback, copy the source's users, quotas and ACLs even where that undoes changes that were made here.")
        private boolean overwriteAccess;

        @Option(
                names = "--redirect-clients",
                arity = "0..1",
                fallbackValue = "true",
                paramLabel = "true|false",
                description =
                        "Whether the old source sends its running producers and consumers to the cluster that takes the writes.")
        private @Nullable Boolean redirectClients;

        Alter(Session session) {
            super(session);
        }

        @Override
        int run(MirrorAdmin mirrors) {
            var request = AlterMirrorRequest.newBuilder().setOverwriteAccess(overwriteAccess);
            Optional.ofNullable(throttle).ifPresent(request::setThrottleBytesPerS);
            Optional.ofNullable(source).ifPresent(request::setSource);
            Optional.ofNullable(redirectClients).ifPresent(request::setRedirectClients);
            patterns(topics).ifPresent(request::setTopics);
            patterns(excludeTopics).ifPresent(request::setExcludeTopics);
            patterns(groups).ifPresent(request::setGroups);
            patterns(excludeGroups).ifPresent(request::setExcludeGroups);
            access.toAccess().ifPresent(request::setAccess);
            if (noAccess && request.hasAccess()) {
                throw CommandException.usage(
                        "--no-sync-access cannot be combined with an option that copies users, quotas or ACLs");
            } else if (noAccess) {
                request.setAccess(MirrorAccess.getDefaultInstance());
            }
            if (request.build().getSerializedSize() == 0) {
                throw CommandException.usage(
                        "nothing to change: pass --throttle or --source, or a filter such as --topic");
            }
            MirrorDescription before = request.hasTopics() || request.hasExcludeTopics()
                    ? mirrors.describe(name)
                    : MirrorDescription.getDefaultInstance();
            List<String> dropped = new ArrayList<>(before.getTopicsList());
            MirrorDescription changed = mirrors.alter(request.setName(name).build());
            dropped.removeAll(changed.getTopicsList());
            List<PlanWarning> warnings = new ArrayList<>();
            dropped.forEach(topic -> warnings.add(WarningCode.TOPIC_NO_LONGER_COPIED.of(
                    topic, "Topic " + topic + " is no longer copied. It stays here, read-only.")));
            warnings.addAll(tornWarning(before, dropped));
            return confirm(changed, "Changed mirror " + name + ".", warnings);
        }

        private static Optional<MirrorPatterns> patterns(List<String> given) {
            return given.isEmpty()
                    ? Optional.empty()
                    : Optional.of(MirrorPatterns.newBuilder()
                            .addAllPatterns(given.stream()
                                    .filter(pattern -> !pattern.isEmpty())
                                    .toList())
                            .build());
        }
    }

    @Command(name = "pause", description = "Stop copying. The recovery point ages until the link is resumed.")
    static final class Pause extends LinkCommand {
        @Option(names = "--topic", paramLabel = "NAME", description = "Pause only this mirror topic; may be repeated.")
        private List<String> topics = new ArrayList<>();

        Pause(Session session) {
            super(session);
        }

        @Override
        int run(MirrorAdmin mirrors) {
            return topics.isEmpty()
                    ? confirm(mirrors.pause(name), "Paused mirror " + name + ".")
                    : confirm(
                            mirrors.alter(AlterMirrorRequest.newBuilder()
                                    .setName(name)
                                    .addAllPauseTopics(topics)
                                    .build()),
                            "Paused " + String.join(", ", topics) + " of mirror " + name + ".");
        }
    }

    @Command(name = "resume", description = "Continue a paused link and its paused topics.")
    static final class Resume extends LinkCommand {
        @Option(names = "--topic", paramLabel = "NAME", description = "Resume only this mirror topic; may be repeated.")
        private List<String> topics = new ArrayList<>();

        Resume(Session session) {
            super(session);
        }

        @Override
        int run(MirrorAdmin mirrors) {
            return topics.isEmpty()
                    ? confirm(mirrors.resume(name), "Resumed mirror " + name + ".")
                    : confirm(
                            mirrors.alter(AlterMirrorRequest.newBuilder()
                                    .setName(name)
                                    .addAllResumeTopics(topics)
                                    .build()),
                            "Resumed " + String.join(", ", topics) + " of mirror " + name + ".");
        }
    }

    @Command(
            name = "split",
            description =
                    "Move topics to a new link, so that they can be failed over or switched by themselves. Nothing is copied again.")
    static final class Split extends LinkCommand {
        @Option(
                names = "--topic",
                required = true,
                paramLabel = "NAME",
                description = "A mirror topic to move; may be repeated.")
        private List<String> topics = new ArrayList<>();

        @Option(names = "--into", required = true, paramLabel = "NAME", description = "Name of the new link.")
        private String into = "";

        Split(Session session) {
            super(session);
        }

        @Override
        int run(MirrorAdmin mirrors) {
            return confirm(
                    mirrors.split(name, into, topics),
                    "Moved " + String.join(", ", topics) + " from mirror " + name + " to mirror " + into + ".");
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

        record Report(String name, boolean deleted, List<String> keptTopics, List<PlanWarnings.Entry> findings) {}

        @Override
        int run(MirrorAdmin mirrors) {
            MirrorDescription mirror = mirrors.describe(name);
            String consequence =
                    switch (mirror.getLink().getPhase()) {
                        case MIRROR_PHASE_MIRRORING -> ", stop copying and leave its topics read-only";
                        case MIRROR_PHASE_DRAINING ->
                            " and leave its topics read-only on both clusters ('tidemark mirror abort' avoids that)";
                        case MIRROR_PHASE_FAILING_OVER, MIRROR_PHASE_FAILED_OVER ->
                            ", which is needed to make the old source read-only and to fail back";
                        default -> "";
                    };
            // A promoted topic is no longer subject to the cut.
            boolean isFollowing = mirror.getLink().getPhase() == MirrorPhase.MIRROR_PHASE_MIRRORING
                    || mirror.getLink().getPhase() == MirrorPhase.MIRROR_PHASE_DRAINING;
            List<PlanWarning> warnings = isFollowing ? tornWarning(mirror, mirror.getTopicsList()) : List.of();
            PlanWarnings.print(terminal, warnings);
            boolean confirmed = consent.isGiven(terminal, "delete mirror " + name + consequence);
            if (confirmed) {
                mirrors.delete(name);
            }
            if (output.isJson()) {
                terminal.json(new Report(
                        name, confirmed, List.copyOf(mirror.getTopicsList()), PlanWarnings.entries(warnings)));
            } else if (confirmed) {
                terminal.line("Deleted mirror " + name + ". Its topics are kept.");
            }
            return ExitCode.OK;
        }
    }
}
