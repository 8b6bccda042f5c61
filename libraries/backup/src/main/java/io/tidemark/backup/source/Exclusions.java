// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.source;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.security.QuotaEntity;
import io.tidemark.v1.AuthorizationMode;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.TopicListing;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.UserDescription;
import io.tidemark.v1.WhoAmIResponse;
import io.tidemark.warning.Names;
import io.tidemark.warning.WarningCode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Names what a cluster has and a backup does not hold. A failure to find that out never fails the backup. */
final class Exclusions {
    private final List<PlanWarning> lines = new ArrayList<>();

    private Exclusions() {}

    static List<PlanWarning> of(Admin admin) {
        Exclusions found = new Exclusions();
        try {
            found.hiddenTopics(admin.security().whoAmI());
            found.add(
                    WarningCode.TOPICS_BEING_RESTORED,
                    "Topics that are being restored",
                    admin.listTopics().stream()
                            .filter(topic -> topic.getState() == TopicState.TOPIC_STATE_RESTORING)
                            .map(TopicListing::getName));
            found.add(
                    WarningCode.PASSWORDS_NOT_INCLUDED,
                    "Passwords",
                    admin.security().describeUsers(List.of()).stream().map(UserDescription::getName));
            found.add(
                    WarningCode.QUOTAS_NOT_INCLUDED,
                    "Quotas",
                    admin.security().describeAllQuotas().stream()
                            .map(quota -> QuotaEntity.of(quota).toString()));
        } catch (TidemarkException failure) {
            found.lines.add(WarningCode.EXCLUSIONS_UNKNOWN.of(
                    "Failed to check what the backup leaves out: " + failure.getMessage()));
        }
        return found.lines;
    }

    private void hiddenTopics(WhoAmIResponse user) {
        if (user.getHidesTopics()) {
            lines.add(WarningCode.TOPICS_HIDDEN.of("The cluster has topics that " + user.getPrincipal()
                    + " may not describe. They are not backed up."));
        } else if (!user.hasHidesTopics()
                && !user.getSuperUser()
                && user.getAuthorization() == AuthorizationMode.AUTHORIZATION_MODE_ENFORCE) {
            lines.add(WarningCode.EXCLUSIONS_UNKNOWN.of("The cluster does not reveal whether it hides topics from "
                    + user.getPrincipal() + ". Any that it hides are not backed up."));
        }
    }

    private void add(WarningCode code, String subject, Stream<String> listing) {
        List<String> names = listing.toList();
        if (!names.isEmpty()) {
            lines.add(code.of(names, subject + " are not backed up: " + Names.brief(names) + "."));
        }
    }
}
