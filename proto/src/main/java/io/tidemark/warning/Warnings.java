// SPDX-License-Identifier: Apache-2.0
package io.tidemark.warning;

import static io.tidemark.v1.WarningSeverity.WARNING_SEVERITY_ERROR;
import static io.tidemark.v1.WarningSeverity.WARNING_SEVERITY_LOSS;
import static io.tidemark.v1.WarningSeverity.WARNING_SEVERITY_WARNING;

import io.tidemark.v1.PlanWarning;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** What follows from the severity of warnings. {@link WarningCode} creates them. */
public final class Warnings {
    private Warnings() {}

    /** Whether it makes a command that has done its work exit with 3. */
    public static boolean isError(PlanWarning warning) {
        return warning.getSeverity() == WARNING_SEVERITY_ERROR;
    }

    /** Whether it says what will be lost or left out, so that a plan starts with it. */
    public static boolean isLoss(PlanWarning warning) {
        return warning.getSeverity() == WARNING_SEVERITY_LOSS || isError(warning);
    }

    /** The same cause where it does not make the result incomplete, as when the operator has accepted it. */
    public static PlanWarning accepted(PlanWarning warning) {
        return errorIf(false, warning);
    }

    /** An error if the condition holds, and otherwise a plain warning. */
    public static PlanWarning errorIf(boolean isError, PlanWarning warning) {
        return warning.toBuilder()
                .setSeverity(isError ? WARNING_SEVERITY_ERROR : WARNING_SEVERITY_WARNING)
                .build();
    }

    /** The losses first. Warnings of the same severity keep their order. */
    public static List<PlanWarning> sorted(Collection<PlanWarning> warnings) {
        return warnings.stream()
                .sorted(Comparator.comparingInt(PlanWarning::getSeverityValue))
                .toList();
    }

    /** Those that make a command exit with 3. */
    public static List<PlanWarning> errors(Collection<PlanWarning> warnings) {
        return warnings.stream().filter(Warnings::isError).toList();
    }

    /** Their sentences. */
    public static List<String> messages(Collection<PlanWarning> warnings) {
        return warnings.stream().map(PlanWarning::getMessage).toList();
    }
}
