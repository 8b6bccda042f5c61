// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.admin.SecurityAdmin;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclFilter;
import io.tidemark.v1.AuthorizationMode;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code tidemark acl}. */
@Command(
        name = "acl",
        description = "Add, list and remove access rules.",
        footer = {
            "",
            "Examples:",
            "  tidemark acl add --user alice --producer --topic orders",
            "  tidemark acl add --user bob --consumer --topic orders --group billing",
            "  tidemark acl add --user etl --operation all --topic etl. --prefixed",
            "  tidemark acl list --topic orders",
            "  tidemark acl remove --user bob --yes"
        })
public final class AclCommand {
    private AclCommand() {}

    /** The command with its subcommands. */
    public static CommandLine commandLine(Session session) {
        return new CommandLine(new AclCommand())
                .addSubcommand(new Add(session))
                .addSubcommand(new ListAcls(session))
                .addSubcommand(new Remove(session));
    }

    private static List<Acl> matching(SecurityAdmin security, List<AclFilter> filters) {
        return filters.stream()
                .flatMap(filter -> security.describeAcls(filter).stream())
                .distinct()
                .toList();
    }

    @Command(name = "add", description = "Allow or deny operations. ACLs that exist already are left as they are.")
    static final class Add extends AccessCommand {
        @Mixin
        private AclSelection selection = new AclSelection();

        Add(Session session) {
            super(session);
        }

        @Override
        void run(SecurityAdmin security) {
            List<Acl> acls = selection.toAcls();
            security.createAcls(acls);
            AclReport.print(terminal, output, acls);
            AuthorizationMode mode = security.whoAmI().getAuthorization();
            if (mode != AuthorizationMode.AUTHORIZATION_MODE_ENFORCE) {
                terminal.warn(
                        "ACLs are stored but not enforced, because authorizer.mode is " + AccessNames.label(mode));
            }
        }
    }

    @Command(
            name = "list",
            description = "List ACLs. A topic or group also selects the wildcard and prefixed ACLs that apply to it.")
    static final class ListAcls extends AccessCommand {
        @Mixin
        private AclSelection selection = new AclSelection();

        ListAcls(Session session) {
            super(session);
        }

        @Override
        void run(SecurityAdmin security) {
            AclReport.print(terminal, output, matching(security, selection.toListing()));
        }
    }

    @Command(
            name = "remove",
            aliases = "delete",
            description =
                    "Remove the ACLs that match all given options. Names match exactly, and denials are removed only with --deny.")
    static final class Remove extends AccessCommand {
        @Mixin
        private AclSelection selection = new AclSelection();

        @Mixin
        private ConsentOptions consent = new ConsentOptions();

        Remove(Session session) {
            super(session);
        }

        @Override
        void run(SecurityAdmin security) {
            List<AclFilter> filters = selection.toRemoval();
            List<Acl> acls = consent.isConfirmed() ? security.deleteAcls(filters) : matching(security, filters);
            AclReport.print(terminal, output, acls);
            if (acls.isEmpty()) {
                terminal.warn("no ACL matches; compare --prefixed, --deny and --operation with 'tidemark acl list'");
            } else if (consent.isGiven(terminal, "remove " + AclReport.count(acls))) {
                terminal.news("removed " + AclReport.count(acls));
            }
        }
    }
}
