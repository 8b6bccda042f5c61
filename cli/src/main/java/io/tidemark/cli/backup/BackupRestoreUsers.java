// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import static io.tidemark.v1.AuthorizationMode.AUTHORIZATION_MODE_OFF;

import io.tidemark.backup.repository.AclHistory;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.SecurityAdmin;
import io.tidemark.v1.ExportUsersResponse;
import io.tidemark.v1.Quota;
import io.tidemark.v1.UserRecord;
import io.tidemark.wire.AccessCopies;
import io.tidemark.wire.Administrators;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark backup restore-users}. It is separate from a restore of topics, which must not bring back a revoked password. */
@Command(
        name = "restore-users",
        description =
                "Add the backed-up passwords and quotas that the cluster lacks. Deletes nothing, and changes no administrator. Only lists them unless --yes is given. Exits with 3 if the backup ends before --to-time.")
final class BackupRestoreUsers implements Callable<Integer> {
    private static final int CHANGES_PER_REQUEST = 250;

    private final Session session;

    @Mixin
    private SnapshotOptions snapshot = new SnapshotOptions();

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description =
                    "Use the users and quotas of this time: ISO 8601 (UTC without an offset) or epoch milliseconds. Default: the latest.")
    private @Nullable String toTime;

    @Option(
            names = "--user",
            paramLabel = "REGEX",
            description = "Users to restore, matched against the whole name; may be repeated. Default: all.")
    private List<Pattern> users = new ArrayList<>();

    @Option(names = "--replace", description = "Also replace the passwords and quotas that differ from the backup.")
    private boolean replaces;

    @Option(
            names = "--default-quotas",
            description = "Also restore the quotas that name no user. They limit administrators too.")
    private boolean defaultQuotas;

    @Mixin
    private RestoreStepOptions common = new RestoreStepOptions();

    /** A list is null if it was not backed up. */
    private record Saved(
            long seenMs,
            @Nullable List<UserRecord> users,
            @Nullable List<Quota> quotas) {}

    BackupRestoreUsers(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        AccessSnapshotTime time = AccessSnapshotTime.parse(toTime);
        try (ObjectStore store = snapshot.openStore(session.terminal());
                Admin admin = session.clients().admin(common.clientConfig())) {
            Repository repository = snapshot.open(store);
            Saved saved = read(repository.acls(), time.timeMs());
            UserRestorePlan plan = plan(admin.security(), saved);
            if (common.isConfirmed()) {
                apply(admin.security(), plan);
            }
            print(plan, saved);
            boolean isCovered =
                    time.checkCovered(repository, saved.seenMs(), "change of users or quotas", session.terminal());
            return isCovered || !common.isConfirmed() ? ExitCode.OK : ExitCode.UNHEALTHY;
        }
    }

    private Saved read(AclHistory history, long timeMs) {
        return history.usersSeenMs(timeMs)
                .map(seenMs -> new Saved(
                        seenMs,
                        history.usersAt(seenMs).orElse(null),
                        history.quotasAt(seenMs).orElse(null)))
                .filter(saved -> saved.users() != null || saved.quotas() != null)
                .orElseThrow(() -> CommandException.failed(
                        "the repository has no users or quotas from " + (toTime == null ? "its latest run" : toTime)
                                + "; back up with --include-users and --include-quotas, or choose another --to-time"));
    }

    private UserRestorePlan plan(SecurityAdmin security, Saved saved) {
        // The export names the administrators, and fails where verifiers would travel without TLS or an audit.
        boolean isSecured = saved.users() != null || security.whoAmI().getAuthorization() != AUTHORIZATION_MODE_OFF;
        ExportUsersResponse none = ExportUsersResponse.getDefaultInstance();
        ExportUsersResponse current = isSecured ? security.exportUsers(none) : none;
        UserRestorePlan plan = new UserRestorePlan(
                name -> users.isEmpty()
                        || users.stream()
                                .anyMatch(pattern -> pattern.matcher(name).matches()),
                new Administrators(new HashSet<>(current.getAdministratorsList())),
                replaces);
        plan.compareUsers(Objects.requireNonNullElse(saved.users(), List.of()), current.getUsersList());
        List<Quota> quotas = saved.quotas();
        if (quotas != null) {
            plan.compareQuotas(quotas, security.describeAllQuotas(), defaultQuotas);
        }
        return plan;
    }

    /** A user's quota applies before it can log in. */
    private static void apply(SecurityAdmin security, UserRestorePlan plan) {
        inChunks(plan.quotas().stream().map(AccessCopies::replacement).toList(), security::alterQuotas);
        inChunks(plan.users().stream().map(AccessCopies::replacement).toList(), security::alterUsers);
        inChunks(AccessCopies.reorderings(plan.users()), security::alterUsers);
    }

    private static <T> void inChunks(List<T> changes, Consumer<List<T>> request) {
        for (int from = 0; from < changes.size(); from += CHANGES_PER_REQUEST) {
            request.accept(changes.subList(from, Math.min(changes.size(), from + CHANGES_PER_REQUEST)));
        }
    }

    private void print(UserRestorePlan plan, Saved saved) {
        Terminal terminal = session.terminal();
        if (common.output().isJson()) {
            terminal.json(Map.of("changes", plan.rows()));
        } else {
            Table table = new Table("KIND", "NAME", "ACTION", "REASON");
            plan.rows().forEach(row -> table.row(row.kind(), row.name(), row.action(), row.reason()));
            table.print(terminal);
        }
        if (saved.users() == null || saved.quotas() == null) {
            terminal.warn("The snapshot has no " + (saved.users() == null ? "users" : "quotas")
                    + ", because the backup did not include them.");
        }
        int skipped = plan.rows().size() - plan.users().size() - plan.quotas().size();
        String change = BackupText.count(plan.users().size(), "user") + " and "
                + BackupText.count(plan.quotas().size(), "quota") + " from the snapshot of "
                + BackupText.time(saved.seenMs()) + (skipped == 0 ? "" : ", skipping " + skipped);
        terminal.news(
                common.isConfirmed() ? "restored " + change : "would restore " + change + "; pass --yes to confirm");
    }
}
