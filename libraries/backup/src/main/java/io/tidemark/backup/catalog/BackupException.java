// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.catalog;

import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.Warnings;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A backup, restore or repository operation failed. The message is written for the operator. */
public final class BackupException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Why the operation failed. */
    public enum Kind {
        /** The location is empty or holds something else. */
        NOT_A_REPOSITORY,
        /** A later release wrote the repository. */
        NEWER_FORMAT,
        /** The passphrase is missing, wrong, or given for an unencrypted repository. */
        WRONG_KEY,
        /** The repository belongs to another cluster. */
        WRONG_CLUSTER,
        /** An object is missing or corrupt. */
        CORRUPT,
        /** Another process is writing or has taken over. */
        FENCED,
        /** The cluster did not respond in time. */
        UNAVAILABLE,
        /** The request cannot be carried out as given. */
        REFUSED,
        /** The operation was stopped, or its thread was interrupted. */
        INTERRUPTED
    }

    private final Kind kind;
    private final String[] subjects;
    private final PlanWarning[] findings;

    public BackupException(Kind kind, String message) {
        this(kind, message, null);
    }

    public BackupException(Kind kind, String message, @Nullable Throwable cause) {
        this(kind, message, cause, List.of());
    }

    public BackupException(Kind kind, String message, @Nullable Throwable cause, List<String> subjects) {
        super(message, cause);
        this.kind = kind;
        this.subjects = subjects.toArray(String[]::new);
        this.findings = new PlanWarning[0];
    }

    /** A failure whose message consists of those of its findings. */
    public BackupException(Kind kind, List<PlanWarning> findings, @Nullable Throwable cause) {
        super(String.join(" ", Warnings.messages(findings)), cause);
        this.kind = kind;
        this.subjects = new String[0];
        this.findings = findings.toArray(PlanWarning[]::new);
    }

    /** The reasons for which a restore has stopped, with their codes. Empty if the kind says all that is known. */
    public List<PlanWarning> findings() {
        return List.of(findings);
    }

    /** The partitions on which a backup has stalled, such as {@code orders-0}, or the filter that matches nothing. Otherwise empty. */
    public List<String> subjects() {
        return List.of(subjects);
    }

    public Kind kind() {
        return kind;
    }
}
