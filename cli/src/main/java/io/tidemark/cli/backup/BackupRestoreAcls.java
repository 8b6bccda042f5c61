// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.backup.format.AclSnapshot;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.cli.access.AclReport;
import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.Acl;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code tidemark backup restore-acls}. It is separate from a restore of topics, which must not bring back revoked access. */
@Command(
        name = "restore-acls",
        description =
                "Add the backed-up ACLs that the cluster lacks, and remove none. Only lists them unless --yes is given. Exits with 3 if the backup ends before --to-time.")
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
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    BackupRestoreAcls(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        long timeMs = toTime == null ? Long.MAX_VALUE : BackupRestore.parseTime(toTime);
        try (ObjectStore store = snapshot.openStore(session.terminal());
                Admin admin = session.clients().admin(cluster.clientConfig(RestoreSelection.CLIENT_DEFAULTS))) {
            Repository repository = snapshot.open(store);
            AclSnapshot saved = repository
                    .acls()
                    .at(timeMs)
                    .orElseThrow(() -> CommandException.failed(
                            "the repository has no ACLs" + (toTime == null ? "" : " from " + toTime + " or earlier")));
            Set<Acl> present = new HashSet<>(admin.security().describeAcls());
            List<Acl> missing =
                    saved.acls().stream().filter(acl -> !present.contains(acl)).toList();
            if (consent.isConfirmed()) {
                admin.security().createAcls(missing);
            }
            AclReport.print(session.terminal(), output, missing);
            String change = AclReport.count(missing) + " from the snapshot of " + BackupText.time(saved.seenMs());
            session.terminal()
                    .news(
                            consent.isConfirmed()
                                    ? "added " + change
                                    : "would add " + change + "; pass --yes to confirm");
            long endMs = Math.max(repository.catalog().listedMs(), saved.seenMs());
            boolean isCovered = toTime == null || timeMs <= endMs;
            if (!isCovered) {
                session.terminal()
                        .warn("The backup ends at " + BackupText.time(endMs) + ", so it lacks any ACL change from then"
                                + " until " + toTime + ".");
            }
            return isCovered || !consent.isConfirmed() ? ExitCode.OK : ExitCode.UNHEALTHY;
        }
    }
}
