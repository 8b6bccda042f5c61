// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.backup.catalog.BackupException;
import io.tidemark.backup.store.StoreException;
import io.tidemark.cli.terminal.PlanWarnings;
import io.tidemark.client.TidemarkException;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.WarningCode;
import java.util.List;

/** The JSON of a restore or drill that has ended with an exception. */
public record RestoreFailure(List<PlanWarnings.Entry> refusals) {
    /** Gives the failure its codes. */
    public static RestoreFailure of(RuntimeException failure) {
        return new RestoreFailure(PlanWarnings.entries(findings(failure)));
    }

    private static List<PlanWarning> findings(RuntimeException failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof BackupException backup) {
            return backup.findings().isEmpty() ? List.of(code(backup.kind()).of(message)) : backup.findings();
        } else if (failure instanceof StoreException store) {
            return List.of(WarningCode.STORE_FAILED.of(store.kind().name(), message));
        } else if (failure instanceof TidemarkException cluster) {
            return List.of(WarningCode.CLUSTER_FAILED.of(cluster.code().name().replace("ERROR_CODE_", ""), message));
        }
        return List.of(WarningCode.RESTORE_FAILED.of(message));
    }

    private static WarningCode code(BackupException.Kind kind) {
        return switch (kind) {
            case NOT_A_REPOSITORY -> WarningCode.REPOSITORY_NOT_FOUND;
            case NEWER_FORMAT -> WarningCode.REPOSITORY_TOO_NEW;
            case WRONG_KEY -> WarningCode.WRONG_PASSPHRASE;
            case CORRUPT -> WarningCode.REPOSITORY_CORRUPT;
            case INTERRUPTED -> WarningCode.RESTORE_INTERRUPTED;
            case WRONG_CLUSTER, FENCED, UNAVAILABLE, REFUSED -> WarningCode.RESTORE_FAILED;
        };
    }
}
