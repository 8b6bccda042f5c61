// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.group;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Printable;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.v1.ErrorCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "alter",
        description = "Change a group's configs. The group need not exist.",
        footer = {
            "",
            "Examples:",
            "  tidemark group alter workers --set share.delivery.count.limit=10",
            "  tidemark group alter workers --remove share.record.lock.duration.ms"
        })
final class GroupAlter implements Callable<Integer> {
    private static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";

    private final Session session;

    @Parameters(paramLabel = "GROUP", description = "Group.")
    private String groupId = "";

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A config to set; may be repeated.")
    private Map<String, String> set = new LinkedHashMap<>();

    @Option(names = "--remove", paramLabel = "KEY", description = "A config to reset to its default; may be repeated.")
    private List<String> remove = new ArrayList<>();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    GroupAlter(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (set.isEmpty() && remove.isEmpty()) {
            throw CommandException.usage("nothing to change: pass --set or --remove");
        }
        try (GroupAdmin admin = session.clients().groups(cluster.clientConfig(Map.of()))) {
            admin.alterGroupConfigs(groupId, set, remove);
            checkDeadLetters(admin);
        }
        if (output.isJson()) {
            session.terminal().json(Map.of("altered", groupId));
        } else {
            session.terminal().line("Altered group " + Printable.inline(groupId) + ".");
        }
        return ExitCode.OK;
    }

    /** The change has succeeded, whatever becomes of this check. It needs Describe on the group, which the change does not. */
    private void checkDeadLetters(GroupAdmin admin) {
        try {
            ShareActivity.warnOfLastingCauses(admin, groupId, session.terminal());
        } catch (TidemarkException e) {
            if (e.code() != ErrorCode.ERROR_CODE_NOT_AUTHORIZED || set.containsKey(DEAD_LETTER_TOPIC)) {
                session.terminal().warn("failed to check whether dead letters can be written: " + e.getMessage());
            }
        }
    }
}
