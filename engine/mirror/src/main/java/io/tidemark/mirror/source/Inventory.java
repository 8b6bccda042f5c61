// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import io.tidemark.v1.Acl;
import java.util.List;
import java.util.Map;

/**
 * What a source has besides the topics and groups that it lists for copying.
 *
 * @param unlistedTopics the topics that are being restored or have been set aside as diverged
 * @param groupsByKind the ids of the groups of which something is not carried
 * @param users the names of the users that have a password
 * @param quotas the entities that have a quota, as {@code QuotaEntity} prints them
 * @param notes one line for each kind of thing that is hidden or could not be checked, by subject
 */
public record Inventory(
        List<String> unlistedTopics,
        Map<GroupKind, List<String>> groupsByKind,
        List<String> users,
        List<String> quotas,
        List<Acl> acls,
        Map<String, String> notes) {
    /** Of a source that cannot be inspected. */
    public static final Inventory NONE = new Inventory(List.of(), Map.of(), List.of(), List.of(), List.of(), Map.of());

    /** The subject of the note on what ACLs hide from the link. */
    public static final String HIDDEN = "Hidden by ACLs";

    /** The note for a source that does not reveal what its ACLs hide. */
    public static final String MAY_HIDE =
            "the source does not reveal whether it hides topics or groups from the mirror's user; "
                    + "any that it hides are not copied";

    /** The groups of which something is not carried. */
    public enum GroupKind {
        SHARE(
                "Share groups",
                "only their start offsets are copied, so finished records above them are delivered again"),
        STREAMS("Streams groups", "only their offsets are copied, and they need group.protocol=classic here"),
        UNKNOWN("Groups of unknown types", "not copied"),
        CONFIGURED(
                "Group configs",
                "not copied for these groups, because the mirror's user lacks DescribeConfigs on them");

        private final String subject;
        private final String consequence;

        GroupKind(String subject, String consequence) {
            this.subject = subject;
            this.consequence = consequence;
        }

        public String subject() {
            return subject;
        }

        public String consequence() {
            return consequence;
        }
    }

    /** The note for something that the link's user may not list. */
    public static String denied(String operation) {
        return "could not be checked; that needs " + operation + " on the source cluster";
    }
}
