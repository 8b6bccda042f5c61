// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.client.admin.SecurityAdmin;
import io.tidemark.v1.AclFilter;
import io.tidemark.v1.WhoAmIResponse;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark user}. */
@Command(
        name = "user",
        description = "Manage the users that log in with a password. Certificates and tokens need no entry.",
        footer = {
            "",
            "Examples:",
            "  tidemark user create alice",
            "  tidemark user set-password alice --password-file alice.password",
            "  tidemark user whoami --client-config-file alice.properties"
        })
public final class UserCommand {
    private UserCommand() {}

    /** The command with its subcommands. */
    public static CommandLine commandLine(Session session) {
        return new CommandLine(new UserCommand())
                .addSubcommand(new Create(session))
                .addSubcommand(new SetPassword(session))
                .addSubcommand(new ListUsers(session))
                .addSubcommand(new Delete(session))
                .addSubcommand(new WhoAmI(session));
    }

    record Result(String user, boolean changed) {}

    abstract static class OneUser extends AccessCommand {
        @Parameters(paramLabel = "NAME", description = "User name.")
        private String name = "";

        OneUser(Session session) {
            super(session);
        }

        String user(SecurityAdmin security, boolean mustExist) {
            String user = AccessNames.user(name);
            if (security.describeUsers(List.of(user)).isEmpty() == mustExist) {
                throw CommandException.failed("user " + user
                        + (mustExist
                                ? " does not exist; see 'tidemark user list'"
                                : " already exists; use 'tidemark user set-password'"));
            }
            return user;
        }

        /** Says so, and returns true, if the user's existence is already what the command is to achieve. */
        boolean isDone(SecurityAdmin security, boolean shallExist) {
            String user = AccessNames.user(name);
            boolean isDone = security.describeUsers(List.of(user)).isEmpty() != shallExist;
            if (isDone) {
                print(
                        new Result(user, false),
                        "User " + user + (shallExist ? " already exists" : " does not exist")
                                + "; nothing was changed.");
            }
            return isDone;
        }

        static void setPassword(SecurityAdmin security, String user, PasswordInput password) {
            try {
                security.setPassword(user, password.read());
            } catch (IllegalArgumentException e) {
                throw CommandException.usage(String.valueOf(e.getMessage()));
            }
        }
    }

    @Command(name = "create", description = "Create a user with a password.")
    static final class Create extends OneUser {
        @Mixin
        private PasswordInput password = new PasswordInput();

        @Option(names = "--if-not-exists", description = "Succeed if the user exists, and leave its password as it is.")
        private boolean ifNotExists;

        Create(Session session) {
            super(session);
        }

        @Override
        void run(SecurityAdmin security) {
            if (ifNotExists && isDone(security, true)) {
                return;
            }
            String user = user(security, false);
            setPassword(security, user, password);
            print(new Result(user, true), "Created user " + user + ". Grant it access with 'tidemark acl add'.");
        }
    }

    @Command(name = "set-password", description = "Replace a user's password. Sessions with the old one end.")
    static final class SetPassword extends OneUser {
        @Mixin
        private PasswordInput password = new PasswordInput();

        SetPassword(Session session) {
            super(session);
        }

        @Override
        void run(SecurityAdmin security) {
            String user = user(security, true);
            setPassword(security, user, password);
            print(new Result(user, true), "Changed the password of " + user + ".");
        }
    }

    @Command(name = "delete", description = "Delete a user's password and end its sessions. Its ACLs and quota remain.")
    static final class Delete extends OneUser {
        @Mixin
        private ConsentOptions consent = new ConsentOptions();

        @Option(names = "--if-exists", description = "Succeed if there is no such user.")
        private boolean ifExists;

        Delete(Session session) {
            super(session);
        }

        @Override
        void run(SecurityAdmin security) {
            if (ifExists && isDone(security, false)) {
                return;
            }
            String user = user(security, true);
            if (!consent.isGiven(terminal, "delete user " + user + " and end its sessions")) {
                print(new Result(user, false), "Nothing was changed.");
                return;
            }
            boolean hasAcls = !security.describeAcls(AclFilter.newBuilder()
                            .setPrincipal(AccessNames.principal(user))
                            .build())
                    .isEmpty();
            security.deleteUser(user);
            print(new Result(user, true), "Deleted user " + user + ".");
            if (hasAcls) {
                terminal.warn(
                        "its ACLs still apply to a certificate, token or new user of that name; see 'tidemark acl remove --user "
                                + user + "'");
            }
        }
    }

    @Command(name = "list", description = "List the users that have a password.")
    static final class ListUsers extends AccessCommand {
        ListUsers(Session session) {
            super(session);
        }

        record Row(String user, List<String> mechanisms) {}

        @Override
        void run(SecurityAdmin security) {
            List<Row> rows = security.describeUsers(List.of()).stream()
                    .map(user -> new Row(
                            user.getName(),
                            user.getCredentialsList().stream()
                                    .map(each -> each.getMechanism()
                                            .name()
                                            .replace("_MECHANISM", "")
                                            .replace('_', '-'))
                                    .toList()))
                    .toList();
            Table table = new Table("USER", "MECHANISMS");
            rows.forEach(row -> table.row(row.user(), String.join(",", row.mechanisms())));
            print(Map.of("users", rows), table);
        }
    }

    @Command(name = "whoami", description = "Show the principal and host that the cluster sees for your credentials.")
    static final class WhoAmI extends AccessCommand {
        WhoAmI(Session session) {
            super(session);
        }

        record Caller(String principal, String host, boolean superUser, String authorizerMode) {}

        @Override
        void run(SecurityAdmin security) {
            WhoAmIResponse me = security.whoAmI();
            String mode = AccessNames.label(me.getAuthorization());
            print(
                    new Caller(me.getPrincipal(), me.getHost(), me.getSuperUser(), mode),
                    me.getPrincipal() + " from " + me.getHost() + (me.getSuperUser() ? ", a super user" : "")
                            + " (authorizer.mode=" + mode + ")");
        }
    }
}
