// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import io.tidemark.client.admin.DrillTopics;
import io.tidemark.metadata.control.KafkaTopicConfigs;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.ClientQuotaRules;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.mirror.source.Inventory;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.security.Acls;
import io.tidemark.security.QuotaEntity;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclPatternType;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.warning.Names;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Names what a source has, a link does not carry, and the target lacks. There is one entry for each kind of thing that exists. */
public final class Omissions {
    /** The subject of the entry for topic configs. */
    public static final String CONFIGS = "Topic configs";

    private final ClusterImage image;
    private final MirrorLink link;
    private final LinkFilter filter;
    private final List<MirrorProblem> found = new ArrayList<>();

    private Omissions(ClusterImage image, MirrorLink link) {
        this.image = image;
        this.link = link;
        this.filter = new LinkFilter(link);
    }

    /** The omissions of a link, given all that its source lists. {@code configs} has the results of {@link #configs} for its topics. */
    public static List<MirrorProblem> of(
            ClusterImage image,
            MirrorLink link,
            List<SourceTopic> topics,
            List<String> groups,
            Inventory inventory,
            Collection<String> configs) {
        Omissions omissions = new Omissions(image, link);
        omissions.topics(topics, inventory);
        omissions.add(CONFIGS, "not copied", configs.stream());
        omissions.groups(groups, inventory);
        omissions.security(inventory);
        new TreeMap<>(inventory.notes()).forEach((subject, note) -> omissions.found.add(entry(subject, note)));
        return List.copyOf(omissions.found);
    }

    /** The names of a source topic's effective configs that its copy does not get, although they make a difference. */
    public static List<String> configs(Map<String, String> effective, ClusterImage image, UUID copyId) {
        TopicConfigs copy = TopicConfigs.of(image, copyId);
        TopicImage topic = image.topics().get(copyId);
        boolean isTiered = topic != null && Tiers.isEnabled(topic);
        return effective.entrySet().stream()
                .filter(config -> switch (config.getKey()) {
                    case "min.insync.replicas" -> exceeds(config.getValue(), copy.minInSyncReplicas());
                    case "min.insync.racks" -> exceeds(config.getValue(), copy.get(TopicConfigs.MIN_IN_SYNC_RACKS));
                    case "remote.storage.enable" -> Boolean.parseBoolean(config.getValue()) && !isTiered;
                    default -> !KafkaTopicConfigs.isKnown(config.getKey());
                })
                .map(Map.Entry::getKey)
                .toList();
    }

    private static boolean exceeds(String value, int minimum) {
        return !value.matches("\\d{1,10}") || Long.parseLong(value) > minimum;
    }

    /** One omission. */
    public static MirrorProblem entry(String subject, String message) {
        return Links.problem(MirrorProblemKind.MIRROR_PROBLEM_KIND_UNSPECIFIED, subject, message);
    }

    private void topics(List<SourceTopic> topics, Inventory inventory) {
        add(
                "Topics",
                "not selected by the filters",
                topics.stream()
                        .filter(topic -> !topic.originClusterIds().contains(image.clusterId()))
                        .map(SourceTopic::name)
                        .filter(name -> !filter.selectsTopic(name) && !DrillTopics.isDrillTopic(name)));
        add(
                "Restoring or diverged topics",
                "not copied",
                inventory.unlistedTopics().stream().filter(filter::selectsTopic));
        String prefix = link.getSourcePrefix();
        List<String> names = topics.stream()
                .map(SourceTopic::name)
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()))
                .toList();
        add("Topic filters", "nothing matches", unmatched(link.getSpec().getTopicsList(), names));
    }

    private void groups(List<String> groups, Inventory inventory) {
        if (link.getSpec().getSkipGroups()) {
            add("Groups", "the mirror copies no offsets", groups.stream());
        } else {
            add("Groups", "not selected by the filters", groups.stream().filter(id -> !filter.selectsGroup(id)));
            add("Group filters", "nothing matches", unmatched(link.getSpec().getGroupsList(), groups));
        }
        new TreeMap<>(inventory.groupsByKind())
                .forEach((kind, ids) -> add(kind.subject(), kind.consequence(), ids.stream()));
    }

    private static Stream<String> unmatched(List<String> expressions, List<String> names) {
        return expressions.stream()
                .filter(expression -> names.stream().noneMatch(new NameFilter(List.of(expression))::selects));
    }

    private void security(Inventory inventory) {
        add(
                "Users",
                "not copied, and without a password here",
                inventory.users().stream()
                        .filter(user -> !image.rows(SecurityTables.USERS).containsKey(user)));
        Set<String> quotas = Stream.concat(
                        image.rows(SecurityTables.QUOTAS).values().stream(),
                        image.rows(ClientQuotaRules.TABLE).values().stream())
                .map(quota -> QuotaEntity.of(quota).toString())
                .collect(Collectors.toSet());
        add(
                "Quotas",
                "not copied, and missing here",
                inventory.quotas().stream().filter(each -> !quotas.contains(each)));
        Set<Acl> present = new HashSet<>(image.rows(SecurityTables.ACLS).values());
        add(
                "ACLs",
                aclConsequence(),
                inventory.acls().stream()
                        .filter(acl -> !present.contains(acl) && !isAccountedFor(acl))
                        .map(Acls::describe));
    }

    private String aclConsequence() {
        if (link.getSpec().getAccess().getAcls()) {
            return "not copied, or only in a narrower or renamed form";
        }
        return link.getSpec().getSyncAcls()
                ? "copied only as literal ACLs of mirrored topics and their groups, so these are missing here"
                : "not copied without --sync-acls, and missing here";
    }

    /** Whether it is a literal ACL of something that the filters leave out, or of a topic whose ACLs the link copies. */
    private boolean isAccountedFor(Acl acl) {
        String name = acl.getResourceName();
        if (acl.getPatternType() != AclPatternType.ACL_PATTERN_TYPE_LITERAL || name.equals(Acls.WILDCARD)) {
            return false;
        }
        return switch (acl.getResourceType()) {
            case ACL_RESOURCE_TYPE_TOPIC ->
                !filter.selectsTopic(name)
                        || (link.getSpec().getSyncAcls() && image.topic(filter.localName(name)) != null);
            case ACL_RESOURCE_TYPE_GROUP -> !filter.selectsGroup(name);
            default -> false;
        };
    }

    private void add(String subject, String consequence, Stream<String> names) {
        List<String> all = names.toList();
        if (!all.isEmpty()) {
            found.add(entry(subject, consequence + ": " + Names.brief(all)));
        }
    }
}
