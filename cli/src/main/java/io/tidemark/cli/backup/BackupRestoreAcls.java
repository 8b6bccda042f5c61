// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import static io.tidemark.v1.AclPermissionType.ACL_PERMISSION_TYPE_DENY;

import io.tidemark.backup.format.AclSnapshot;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.cli.access.AclReport;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.admin.Admin;
import io.tidemark.security.Acls;
import io.tidemark.v1.Acl;
import io.tidemark.wire.Administrators;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark backup restore-acls}. It is separate from a restore of topics, which must not bring back revoked access. */
@Command(
        name = "restore-acls",
        description =
                "Add the backed-up ACLs that the cluster lacks, and remove none. Only lists them unless --yes is given. Exits with 3 if the backup ends before --to-time, or would lock out an administrator.")
final class BackupRestoreAcls implements Callable<Integer> {
    private final Session session;

    @Mixin
    private SnapshotOptions snapshot = new SnapshotOptions();

    @Option(
            names = "--to-time",
            paramLabel = "TIME",
            description =
                    "Use the ACLs of this time: ISO 8601 (UTC without an offset) or epoch milliseconds. Default: the latest.")
    private @Nullable String toTime;

    @Mixin
    private RestoreStepOptions common = new RestoreStepOptions();

    BackupRestoreAcls(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        AccessSnapshotTime time = AccessSnapshotTime.parse(toTime);
        try (ObjectStore store = snapshot.openStore(session.terminal());
                Admin admin = session.clients().admin(common.clientConfig())) {
            Repository repository = snapshot.open(store);
            // A backup writes its first snapshot once the cluster has an ACL.
            if (repository.acls().isEmpty() && toTime == null) {
                AclReport.print(session.terminal(), common.output(), List.of());
                session.terminal().warn("The repository has no ACLs, so there are none to add.");
                return ExitCode.OK;
            }
            AclSnapshot saved = repository
                    .acls()
                    .at(time.timeMs())
                    .orElseThrow(
                            () -> CommandException.failed("the repository has no ACLs from " + toTime + " or earlier"));
            Set<Acl> present = new HashSet<>(admin.security().describeAcls());
            List<Acl> missing =
                    saved.acls().stream().filter(acl -> !present.contains(acl)).toList();
            boolean locksOut = missing.stream().anyMatch(locksOut(Administrators.of(List.of(), present)));
            if (locksOut) {
                // Without their denials, the grants would allow more than the backup did.
                missing = missing.stream()
                        .filter(acl -> !Administrators.coversAlter(acl))
                        .toList();
                session.terminal()
                        .warn(
                                "The backup denies Alter on the cluster to an administrator of this cluster, so its ACLs for Alter and All on the cluster are left out. Add those that you want with 'tidemark acl add'.");
            }
            if (common.isConfirmed()) {
                admin.security().createAcls(missing);
            }
            AclReport.print(session.terminal(), common.output(), missing);
            String change = AclReport.count(missing) + " from the snapshot of " + BackupText.time(saved.seenMs());
            session.terminal()
                    .news(common.isConfirmed() ? "added " + change : "would add " + change + "; pass --yes to confirm");
            boolean isCovered = time.checkCovered(repository, saved.seenMs(), "ACL change", session.terminal());
            return (isCovered && !locksOut) || !common.isConfirmed() ? ExitCode.OK : ExitCode.UNHEALTHY;
        }
    }

    /** Super users are exempt from denials, so only those that an ACL makes administrators can be locked out. */
    private static Predicate<Acl> locksOut(Administrators administrators) {
        return acl -> Administrators.coversAlter(acl)
                && acl.getPermissionType() == ACL_PERMISSION_TYPE_DENY
                && (Administrators.userOf(acl).equals(Acls.WILDCARD)
                        ? !administrators.names().isEmpty()
                        : administrators.includes(Administrators.userOf(acl)));
    }
}
