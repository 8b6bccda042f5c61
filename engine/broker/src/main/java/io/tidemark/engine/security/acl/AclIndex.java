// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.acl;

import static io.tidemark.v1.AclOperation.ACL_OPERATION_ALTER;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_ALTER_CONFIGS;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_CREATE;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_DELETE;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_DESCRIBE;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_DESCRIBE_CONFIGS;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_IDEMPOTENT_WRITE;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_READ;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_WRITE;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.security.Acls;
import io.tidemark.security.SecurityNames;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclResourceType;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A set of ACLs by kind of resource and user, so that the ACLs of other users cost a check nothing. Thread-safe. */
final class AclIndex {
    private static final int RECENT_SLOTS = 2_048;

    private final Map<String, NameRules> topics;
    private final Map<String, NameRules> groups;
    private final Map<String, NameRules> cluster;
    private final Map<String, NameRules> transactionalIds;

    private final boolean usesHosts;

    /** The data path repeats its checks. Entries are immutable, so a thread that races with a write at worst searches again. */
    private final @Nullable Recent[] recent = new Recent[RECENT_SLOTS];

    private record Recent(String user, String peer, String topic, int mask) {}

    AclIndex(Collection<Acl> acls) {
        usesHosts = acls.stream().anyMatch(acl -> !acl.getHost().equals(Acls.WILDCARD));
        topics = byUser(acls, AclResourceType.ACL_RESOURCE_TYPE_TOPIC);
        groups = byUser(acls, AclResourceType.ACL_RESOURCE_TYPE_GROUP);
        cluster = byUser(acls, AclResourceType.ACL_RESOURCE_TYPE_CLUSTER);
        transactionalIds = byUser(acls, AclResourceType.ACL_RESOURCE_TYPE_TRANSACTIONAL_ID);
    }

    private static Map<String, NameRules> byUser(Collection<Acl> acls, AclResourceType type) {
        return acls.stream()
                .filter(acl -> acl.getResourceType() == type)
                .collect(Collectors.groupingBy(
                        acl -> acl.getPrincipal().substring(SecurityNames.USER_PREFIX.length()),
                        Collectors.collectingAndThen(Collectors.toList(), NameRules::new)));
    }

    /** Whether the ACLs give a user the permission. */
    boolean grants(RequestContext user, Permission permission, String resource) {
        if (permission == Permission.TOPIC_CREATE && takesForeignLetters(user, resource)) {
            return false;
        }
        return grantsDirectly(user, permission, resource)
                || (permission == Permission.TOPIC_CREATE
                        && grantsDirectly(user, Permission.CLUSTER_CREATE, Authorizer.CLUSTER))
                || (permission == Permission.CLUSTER_IDEMPOTENT_WRITE && writesAnyTopic(user));
    }

    /** The creator of a topic for dead letters chooses how long they are kept, so it must be allowed to alter their source. */
    private boolean takesForeignLetters(RequestContext user, String topic) {
        String source = TopicCopy.deadLetterSource(topic);
        return source != null && !grantsDirectly(user, Permission.TOPIC_ALTER, source);
    }

    /** Whether the ACLs of the resource itself give a user the permission. */
    boolean grantsDirectly(RequestContext user, Permission permission, String resource) {
        return permits(maskOf(user, permission, resource), permission);
    }

    /** Whether the user would lack the permission even with an ACL that allows everything. */
    boolean denies(RequestContext user, Permission permission, String resource) {
        return !permits(Grant.allowingAll(maskOf(user, permission, resource)), permission);
    }

    private int maskOf(RequestContext user, Permission permission, String resource) {
        return switch (permission.resource()) {
            case TOPIC -> topicMask(user, resource);
            case GROUP -> mask(groups, user, resource);
            case CLUSTER -> mask(cluster, user, Acls.CLUSTER_NAME);
            case TRANSACTIONAL_ID -> mask(transactionalIds, user, resource);
        };
    }

    private static boolean permits(int mask, Permission permission) {
        return switch (permission) {
            case TOPIC_READ, GROUP_READ -> Grant.permits(mask, ACL_OPERATION_READ);
            case TOPIC_WRITE, TRANSACTIONAL_ID_WRITE -> Grant.permits(mask, ACL_OPERATION_WRITE);
            case TOPIC_DELETE, GROUP_DELETE -> Grant.permits(mask, ACL_OPERATION_DELETE);
            case TOPIC_ALTER, CLUSTER_ALTER, CLUSTER_ALTER_SECURITY -> Grant.permits(mask, ACL_OPERATION_ALTER);
            case TOPIC_DESCRIBE, GROUP_DESCRIBE, CLUSTER_DESCRIBE, TRANSACTIONAL_ID_DESCRIBE ->
                Grant.permits(mask, ACL_OPERATION_DESCRIBE);
            case TOPIC_ALTER_CONFIGS, GROUP_ALTER_CONFIGS, CLUSTER_ALTER_CONFIGS ->
                Grant.permits(mask, ACL_OPERATION_ALTER_CONFIGS);
            case TOPIC_DESCRIBE_CONFIGS, GROUP_DESCRIBE_CONFIGS, CLUSTER_DESCRIBE_CONFIGS ->
                Grant.permits(mask, ACL_OPERATION_DESCRIBE_CONFIGS);
            case TOPIC_CREATE, CLUSTER_CREATE -> Grant.permits(mask, ACL_OPERATION_CREATE);
            case TOPIC_IMPORT -> Grant.permits(mask, ACL_OPERATION_WRITE) && Grant.permits(mask, ACL_OPERATION_ALTER);
            case CLUSTER_IDEMPOTENT_WRITE -> Grant.permits(mask, ACL_OPERATION_IDEMPOTENT_WRITE);
            case CLUSTER_ACTION -> false;
        };
    }

    private int topicMask(RequestContext caller, String topic) {
        String user = caller.principal().name();
        String peer = usesHosts ? caller.peer() : "";
        int slot = (257 * user.hashCode() + 101 * peer.hashCode() + topic.hashCode()) & (RECENT_SLOTS - 1);
        Recent known = recent[slot];
        if (known != null && known.topic.equals(topic) && known.user.equals(user) && known.peer.equals(peer)) {
            return known.mask;
        }
        int mask = searchTopic(caller, topic);
        if (Math.max(topic.length(), user.length()) <= ControlLimits.NAME_MAX_CHARS) {
            recent[slot] = new Recent(user, peer, topic, mask);
        }
        return mask;
    }

    private int searchTopic(RequestContext caller, String topic) {
        int own = mask(topics, caller, topic);
        TopicCopy copy = TopicCopy.of(topic);
        if (copy == null) {
            return own;
        }
        String source = copy.scratch() ? TopicCopy.deadLetterSource(topic) : null;
        if (source != null) {
            // The name fits both a drill's copy of dead letters and the dead letters of a drill's copy.
            own = Grant.ofCopy(own, mask(topics, caller, source), true);
        }
        int original = searchTopic(caller, copy.original());
        if (copy.shortened()) {
            // The end of the original's name is lost, so any denial that may have applied to it does.
            for (String user : List.of(caller.principal().name(), Acls.WILDCARD)) {
                original |= topics.getOrDefault(user, NameRules.NONE).denialsBelow(copy.original(), caller);
            }
        }
        return Grant.ofCopy(own, original, copy.scratch());
    }

    private static int mask(Map<String, NameRules> rules, RequestContext user, String name) {
        return rules.getOrDefault(user.principal().name(), NameRules.NONE).mask(name, user)
                | rules.getOrDefault(Acls.WILDCARD, NameRules.NONE).mask(name, user);
    }

    /** KIP-679: the topic need not exist. */
    private boolean writesAnyTopic(RequestContext user) {
        NameRules own = topics.getOrDefault(user.principal().name(), NameRules.NONE);
        NameRules everyone = topics.getOrDefault(Acls.WILDCARD, NameRules.NONE);
        return own.permitsAny(ACL_OPERATION_WRITE, everyone, user)
                || everyone.permitsAny(ACL_OPERATION_WRITE, own, user);
    }
}
