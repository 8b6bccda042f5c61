// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_AUTHORIZED;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.repository.AclHistory;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.client.TidemarkException;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.Quota;
import io.tidemark.v1.UserRecord;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the repository's snapshot of users and quotas current. What a run does not read is recorded as absent, so that a restore
 * never takes an outdated password for the latest.
 */
final class UserCapture {
    private final BackupSource source;
    private final BackupOptions options;
    private final AclHistory history;
    private final Set<String> reported = new HashSet<>();
    private List<String> administrators = List.of();

    UserCapture(BackupSource source, BackupOptions options, AclHistory history) {
        this.source = source;
        this.options = options;
        this.history = history;
    }

    /** Fails before a repository is created that could not protect the verifiers. */
    static void requireProtection(BackupOptions options) {
        if (options.includesUsers && options.passphrase == null) {
            throw new BackupException(
                    BackupException.Kind.REFUSED,
                    "Password verifiers are stored only in an encrypted repository. Back up to a new location with a passphrase.");
        }
    }

    /** Whether one of a source's exclusions is about something that these options include after all. */
    static boolean covers(BackupOptions options, PlanWarning exclusion) {
        return (options.includesUsers && WarningCode.PASSWORDS_NOT_INCLUDED.isCodeOf(exclusion))
                || (options.includesQuotas && WarningCode.QUOTAS_NOT_INCLUDED.isCodeOf(exclusion));
    }

    /** Returns the action that saves what was read. */
    Runnable read(long nowMs) {
        List<UserRecord> users = options.includesUsers
                ? read(
                        WarningCode.USERS_NOT_READ,
                        "Users",
                        source::users,
                        "Alter on the cluster or an entry in credential.export.users")
                : null;
        List<Quota> quotas = options.includesQuotas
                ? read(WarningCode.QUOTAS_NOT_READ, "Quotas", source::quotas, "DescribeConfigs on the cluster")
                : null;
        return () -> save(nowMs, users, quotas);
    }

    private void save(long nowMs, @Nullable List<UserRecord> users, @Nullable List<Quota> quotas) {
        history.saveUsers(nowMs, users, quotas);
        List<String> withheld = Objects.requireNonNullElse(users, List.<UserRecord>of()).stream()
                .filter(user -> user.getVerifiersCount() == 0)
                .map(UserRecord::getName)
                .toList();
        if (!withheld.isEmpty() && !withheld.equals(administrators)) {
            options.listener.onFinding(WarningCode.ADMINISTRATORS_NOT_INCLUDED.of(
                    withheld, "The passwords of administrators are not backed up: " + Names.brief(withheld) + "."));
        }
        administrators = withheld;
    }

    /** A refusal must not stop the backup of records. */
    private <T> @Nullable List<T> read(
            WarningCode code, String subject, Supplier<Optional<List<T>>> request, String permission) {
        String reason = "the source does not export them.";
        try {
            Optional<List<T>> rows = request.get();
            if (rows.isPresent()) {
                reported.remove(subject);
                return rows.get();
            }
        } catch (TidemarkException e) {
            if (e.code() != ERROR_CODE_NOT_AUTHORIZED) {
                throw e;
            }
            reason = e.getMessage() + ". That needs " + permission + ".";
        }
        if (reported.add(subject)) {
            options.listener.onFinding(code.of(subject + " are not backed up: " + reason));
        }
        return null;
    }
}
