// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.install;

import io.tidemark.backup.store.ObjectStores;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Units;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code cluster init} that describe the backup. */
final class BackupChoice {
    private static final Pattern CLOUD = Pattern.compile("(s3|azure|gs)://[A-Za-z0-9][\\w.-]*([/?]\\S*)?");

    /** The units get these read-only or as private copies, or they are lost with the node. */
    private static final List<String> UNUSABLE =
            List.of("/boot", "/dev", "/etc", "/proc", "/run", "/sys", "/tmp", "/usr", "/var/tmp", HostFiles.DATA);

    @Option(
            names = "--repo",
            paramLabel = "URI",
            description =
                    "The backup's repository, outside the site: an s3://, azure:// or gs:// URI, or a mounted directory"
                            + " of the backup's host. Required for a new cluster.")
    private @Nullable String repository;

    @Option(
            names = "--repo-env",
            split = ",",
            paramLabel = "VARIABLE",
            description =
                    "Variables of this shell with the store's credentials, such as AWS_ACCESS_KEY_ID, to copy to the"
                            + " backup's host, with the key file that one names. They replace all earlier ones. Default: none, for a host with a cloud role.")
    private @Nullable List<String> variables;

    @Option(
            names = "--keep",
            paramLabel = "DURATION",
            description = "The history that the daily prune keeps restorable. Default: 30d.")
    private @Nullable String keep;

    @Option(
            names = "--backup-host",
            paramLabel = "HOST",
            description = "The host that runs the backup, the drill and the prune. Default: the first.")
    private @Nullable String host;

    ClusterPlan.Backup create(Host first, Map<String, String> environment) {
        if (repository == null) {
            throw CommandException.usage("a new cluster needs a repository for its backup: add --repo with a mounted"
                    + " directory or an s3://, azure:// or gs:// URI");
        }
        return applyTo(new ClusterPlan.Backup("", first.name(), "30d", Map.of()), environment);
    }

    /** What no option names stays as it is. */
    ClusterPlan.Backup applyTo(ClusterPlan.Backup before, Map<String, String> environment) {
        String history = Objects.requireNonNullElse(keep, before.keep()).strip();
        Units.historyMs("--keep", history);
        ClusterPlan.Backup backup = new ClusterPlan.Backup(
                repository == null ? before.repository() : checked(repository),
                host == null ? before.host() : host.strip().toLowerCase(Locale.ROOT),
                history,
                variables == null ? before.variables() : StoreVariables.copy(variables, environment));
        if (CLOUD.matcher(backup.repository()).matches()) {
            ObjectStores.checkCloud(backup.repository(), backup.variables());
        }
        return backup;
    }

    /** Contacts no store, because only the backup's host may have access to it. Quotes no URI, which may contain a secret. */
    private static String checked(String location) {
        if (CLOUD.matcher(location).matches()) {
            return location;
        }
        if (!location.matches("(file:)?/\\P{Cntrl}*")) {
            throw CommandException.usage(
                    "--repo is not a repository that a service can use: give an absolute directory,"
                            + " or s3://, azure:// or gs://BUCKET/PREFIX with the credentials in --repo-env");
        }
        Path directory;
        try (var store = ObjectStores.open(location)) {
            directory = Path.of(store.location());
        }
        if (directory.getNameCount() == 0 || UNUSABLE.stream().anyMatch(directory::startsWith)) {
            throw CommandException.usage("a service cannot keep a backup in " + directory
                    + ": mount a volume of another site, for example at /mnt/backup, and give that as --repo");
        }
        return directory.toString();
    }
}
