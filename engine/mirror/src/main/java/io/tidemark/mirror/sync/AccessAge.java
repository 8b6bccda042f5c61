// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.text.Times;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorReport;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.WarningCode;
import java.util.Optional;

/** The warning of a failover's plan about the age of the users, quotas and ACLs that its link has copied. */
final class AccessAge {
    private AccessAge() {}

    static Optional<PlanWarning> warning(MirrorLink link, MirrorReport report, long wallMs) {
        long copiedMs = report.getAccessCopiedMs();
        if (copiedMs == 0 && link.getCarriedCount() == 0 && !link.getSpec().getSyncAcls()) {
            return Optional.empty();
        }
        String age = copiedMs == 0
                ? "are of unknown age, and may be older than the recovery point"
                : "were last copied at " + Times.format(copiedMs) + ", up to "
                        + (Math.max(0, wallMs - copiedMs) / 1000 + 1) + " s ago";
        return Optional.of(WarningCode.ACCESS_OUTDATED.of("Users, quotas and ACLs " + age
                + ". Access that the source has revoked since still works here, so revoke it again."));
    }
}
