// SPDX-License-Identifier: Apache-2.0
package io.tidemark.security;

import static io.tidemark.v1.AclPatternType.ACL_PATTERN_TYPE_LITERAL;
import static io.tidemark.v1.AclPatternType.ACL_PATTERN_TYPE_MATCH;
import static io.tidemark.v1.AclPatternType.ACL_PATTERN_TYPE_PREFIXED;

import io.tidemark.v1.Acl;
import io.tidemark.v1.AclFilter;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclPermissionType;
import io.tidemark.v1.AclResourceType;
import org.jspecify.annotations.Nullable;

/** Builds, validates and filters ACLs with Kafka's semantics (KIP-11, KIP-290). */
public final class Acls {
    /** The name of the cluster resource. It is Kafka's, so that Kafka's tools work. */
    public static final String CLUSTER_NAME = "kafka-cluster";

    /** Every resource name, user name or host. */
    public static final String WILDCARD = "*";

    private Acls() {}

    /** An ACL that allows an operation on a literal name, from every host. */
    public static Acl allow(String principal, AclOperation operation, AclResourceType type, String name) {
        return Acl.newBuilder()
                .setResourceType(type)
                .setResourceName(name)
                .setPatternType(ACL_PATTERN_TYPE_LITERAL)
                .setPrincipal(principal)
                .setHost(WILDCARD)
                .setOperation(operation)
                .setPermissionType(AclPermissionType.ACL_PERMISSION_TYPE_ALLOW)
                .build();
    }

    /** Why the ACL is invalid; null if it is valid. Every voter applies these rules, so a change needs a feature level. */
    public static @Nullable String problem(Acl acl) {
        if (acl.getResourceTypeValue() == 0 || acl.getResourceType() == AclResourceType.UNRECOGNIZED) {
            return "the resource type must be topic, group, cluster or transactional id";
        }
        if (acl.getPatternType() != ACL_PATTERN_TYPE_LITERAL && acl.getPatternType() != ACL_PATTERN_TYPE_PREFIXED) {
            return "the pattern type must be literal or prefixed";
        }
        if (acl.getOperationValue() == 0 || acl.getOperation() == AclOperation.UNRECOGNIZED) {
            return "the operation is missing or unknown";
        }
        if (acl.getPermissionTypeValue() == 0 || acl.getPermissionType() == AclPermissionType.UNRECOGNIZED) {
            return "the permission type must be allow or deny";
        }
        if (acl.getResourceType() == AclResourceType.ACL_RESOURCE_TYPE_CLUSTER
                && !acl.getResourceName().equals(CLUSTER_NAME)) {
            return "the name of the cluster resource must be " + CLUSTER_NAME;
        }
        if (!acl.getHost().equals(WILDCARD) && IpAddresses.canonical(acl.getHost()) == null) {
            return "the host must be one IP address or *; host names and ranges are not supported";
        }
        String principal = SecurityNames.principalProblem(acl.getPrincipal());
        return principal != null ? principal : SecurityNames.problem("the resource name", acl.getResourceName());
    }

    /** Whether the filter selects the ACL. */
    public static boolean matches(AclFilter filter, Acl acl) {
        return selects(filter.getResourceTypeValue(), acl.getResourceTypeValue())
                && selects(filter.getOperationValue(), acl.getOperationValue())
                && selects(filter.getPermissionTypeValue(), acl.getPermissionTypeValue())
                && (!filter.hasPrincipal() || filter.getPrincipal().equals(acl.getPrincipal()))
                && (!filter.hasHost() || filter.getHost().equals(acl.getHost()))
                && matchesPattern(filter, acl);
    }

    private static boolean matchesPattern(AclFilter filter, Acl acl) {
        if (filter.getPatternType() == ACL_PATTERN_TYPE_MATCH) {
            return !filter.hasResourceName() || covers(acl, filter.getResourceName());
        }
        return selects(filter.getPatternTypeValue(), acl.getPatternTypeValue())
                && (!filter.hasResourceName() || filter.getResourceName().equals(acl.getResourceName()));
    }

    private static boolean covers(Acl acl, String name) {
        return acl.getPatternType() == ACL_PATTERN_TYPE_PREFIXED
                ? name.startsWith(acl.getResourceName())
                : acl.getResourceName().equals(name) || acl.getResourceName().equals(WILDCARD);
    }

    private static boolean selects(int wanted, int actual) {
        return wanted == 0 || wanted == actual;
    }

    /** One line, such as {@code ALLOW User:alice READ on TOPIC LITERAL "orders" from *}. */
    public static String describe(Acl acl) {
        return acl.getPermissionType().name().replace("ACL_PERMISSION_TYPE_", "") + " " + acl.getPrincipal() + " "
                + acl.getOperation().name().replace("ACL_OPERATION_", "") + " on "
                + acl.getResourceType().name().replace("ACL_RESOURCE_TYPE_", "") + " "
                + acl.getPatternType().name().replace("ACL_PATTERN_TYPE_", "") + " \"" + acl.getResourceName()
                + "\" from " + acl.getHost();
    }
}
