// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import static io.tidemark.v1.AclOperation.ACL_OPERATION_ALL;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_ALTER;
import static io.tidemark.v1.AclPermissionType.ACL_PERMISSION_TYPE_ALLOW;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_CLUSTER;

import io.tidemark.security.Acls;
import io.tidemark.security.SecurityNames;
import io.tidemark.v1.Acl;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/** The users that can change who may do what. Their passwords never leave a cluster, and nothing that is copied changes them. */
public record Administrators(Set<String> names) {
    /** Those that a node's settings name, and those with a grant, from whichever host and whatever denial limits it. */
    public static Administrators of(Collection<String> configured, Collection<Acl> acls) {
        Set<String> names = new TreeSet<>(configured);
        acls.stream()
                .filter(acl -> coversAlter(acl) && acl.getPermissionType() == ACL_PERMISSION_TYPE_ALLOW)
                .forEach(acl -> names.add(userOf(acl)));
        return new Administrators(names);
    }

    /** Whether the ACL allows or denies Alter on the cluster. */
    public static boolean coversAlter(Acl acl) {
        return acl.getResourceType() == ACL_RESOURCE_TYPE_CLUSTER
                && (acl.getOperation() == ACL_OPERATION_ALTER || acl.getOperation() == ACL_OPERATION_ALL);
    }

    /** The user that a valid ACL names, or the wildcard. */
    public static String userOf(Acl acl) {
        return acl.getPrincipal().substring(SecurityNames.USER_PREFIX.length());
    }

    public boolean includes(String user) {
        return names.contains(user) || names.contains(Acls.WILDCARD);
    }
}
