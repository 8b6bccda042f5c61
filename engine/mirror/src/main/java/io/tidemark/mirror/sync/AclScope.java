// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.AclOperation.ACL_OPERATION_ALL;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_CREATE;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_DESCRIBE;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_DESCRIBE_CONFIGS;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_IDEMPOTENT_WRITE;
import static io.tidemark.v1.AclPatternType.ACL_PATTERN_TYPE_LITERAL;
import static io.tidemark.v1.AclPatternType.ACL_PATTERN_TYPE_PREFIXED;
import static io.tidemark.v1.AclPermissionType.ACL_PERMISSION_TYPE_ALLOW;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_CLUSTER;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;

import io.tidemark.security.Acls;
import io.tidemark.security.SecurityNames;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.MirrorLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Turns a source's ACLs into those that a link may store: within the prefixes that the operator chose, under the local names. */
final class AclScope {
    /** The other operations on the cluster administer it. */
    private static final List<AclOperation> CLUSTER_GRANTS =
            List.of(ACL_OPERATION_DESCRIBE, ACL_OPERATION_DESCRIBE_CONFIGS, ACL_OPERATION_IDEMPOTENT_WRITE);

    private static final String EVERYONE = SecurityNames.USER_PREFIX + Acls.WILDCARD;

    private final MirrorLink link;
    private final Set<String> deniedCreation;
    private final List<String> prefixes;
    private final List<Acl> unstorableDenials;

    AclScope(MirrorLink link, List<Acl> source) {
        List<String> chosen = link.getSpec().getAccess().getAclPrefixesList();
        this.link = link;
        this.deniedCreation = source.stream()
                .filter(acl -> !grants(acl) && acl.getResourceType() == ACL_RESOURCE_TYPE_CLUSTER)
                .filter(acl -> acl.getOperation() == ACL_OPERATION_CREATE || acl.getOperation() == ACL_OPERATION_ALL)
                .map(Acl::getPrincipal)
                .collect(Collectors.toSet());
        this.prefixes = chosen.isEmpty() ? List.of("") : chosen;
        this.unstorableDenials = source.stream()
                .filter(acl -> !grants(acl) && Acls.problem(acl) != null)
                .toList();
    }

    /** A link that renames topics in the other direction. */
    static MirrorLink opposite(MirrorLink link) {
        MirrorLink.Builder other =
                link.toBuilder().setSourcePrefix(link.getSpec().getPrefix());
        other.getSpecBuilder().setPrefix(link.getSourcePrefix());
        return other.build();
    }

    /** Only renames, whatever prefixes the link's ACLs are limited to. */
    static AclScope renaming(MirrorLink link) {
        MirrorLink.Builder unlimited = link.toBuilder();
        unlimited.getSpecBuilder().clearAccess();
        return new AclScope(unlimited.build(), List.of());
    }

    /** The local ACLs for one of the source; none if it is not copied. */
    List<Acl> localize(Acl acl) {
        if (Acls.problem(acl) != null
                || (grants(acl) && unstorableDenials.stream().anyMatch(denial -> overlap(denial, acl)))) {
            return List.of();
        }
        if (acl.getResourceType() != ACL_RESOURCE_TYPE_CLUSTER) {
            return scoped(acl);
        } else if (!grants(acl) || CLUSTER_GRANTS.contains(acl.getOperation())) {
            return List.of(acl);
        } else if (acl.getOperation() != ACL_OPERATION_CREATE) {
            return List.of();
        }
        // Create on the cluster allows every topic name. A denial on the cluster would not limit the narrowed grant.
        Acl anyTopic = named(acl, "", true).toBuilder()
                .setResourceType(ACL_RESOURCE_TYPE_TOPIC)
                .build();
        List<Acl> scoped = scoped(anyTopic);
        if (scoped.contains(anyTopic)) {
            return List.of(acl);
        }
        boolean isLimited = acl.getPrincipal().equals(EVERYONE)
                ? !deniedCreation.isEmpty()
                : deniedCreation.contains(acl.getPrincipal()) || deniedCreation.contains(EVERYONE);
        return isLimited ? List.of() : scoped;
    }

    private List<Acl> scoped(Acl acl) {
        boolean isTopic = acl.getResourceType() == ACL_RESOURCE_TYPE_TOPIC;
        String removed = isTopic ? link.getSourcePrefix() : "";
        String added = isTopic ? link.getSpec().getPrefix() : "";
        List<Acl> local = new ArrayList<>();
        for (String prefix : prefixes) {
            String scope = removed + prefix;
            String name = isPattern(acl) && scope.startsWith(start(acl)) ? scope : start(acl);
            if (!name.startsWith(scope)) {
                continue;
            }
            String renamed = added + name.substring(removed.length());
            // Removing a prefix must not turn a literal name into the wildcard.
            if (isPattern(acl) || !(renamed.isEmpty() || renamed.equals(Acls.WILDCARD))) {
                local.add(named(acl, renamed, isPattern(acl)));
            }
        }
        // A name that has become too long matches no topic.
        return local.stream().filter(each -> Acls.problem(each) == null).toList();
    }

    private static Acl named(Acl acl, String name, boolean isPattern) {
        return acl.toBuilder()
                .setResourceName(name.isEmpty() ? Acls.WILDCARD : name)
                .setPatternType(isPattern && !name.isEmpty() ? ACL_PATTERN_TYPE_PREFIXED : ACL_PATTERN_TYPE_LITERAL)
                .build();
    }

    static boolean overlap(Acl one, Acl other) {
        return one.getResourceTypeValue() == other.getResourceTypeValue() && (covers(one, other) || covers(other, one));
    }

    static boolean covers(Acl wide, Acl narrow) {
        return isPattern(wide)
                ? start(narrow).startsWith(start(wide))
                : start(narrow).equals(start(wide));
    }

    static boolean isPattern(Acl acl) {
        return acl.getPatternType() == ACL_PATTERN_TYPE_PREFIXED
                || acl.getResourceName().equals(Acls.WILDCARD);
    }

    /** The text that every matching name begins with. */
    private static String start(Acl acl) {
        return acl.getPatternType() != ACL_PATTERN_TYPE_PREFIXED && isPattern(acl) ? "" : acl.getResourceName();
    }

    static boolean grants(Acl acl) {
        return acl.getPermissionType() == ACL_PERMISSION_TYPE_ALLOW;
    }
}
