// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.format;

import io.tidemark.v1.Acl;
import java.util.List;

/** All ACLs of the cluster, from {@code seenMs} until the next snapshot. */
public record AclSnapshot(long seenMs, List<Entry> entries) {
    /** One ACL. The numbers are those of {@code security.proto}. */
    public record Entry(
            int resourceType,
            String resourceName,
            int patternType,
            String principal,
            String host,
            int operation,
            int permissionType) {}

    public static AclSnapshot of(long seenMs, List<Acl> acls) {
        return new AclSnapshot(
                seenMs,
                acls.stream()
                        .map(acl -> new Entry(
                                acl.getResourceTypeValue(),
                                acl.getResourceName(),
                                acl.getPatternTypeValue(),
                                acl.getPrincipal(),
                                acl.getHost(),
                                acl.getOperationValue(),
                                acl.getPermissionTypeValue()))
                        .toList());
    }

    public List<Acl> acls() {
        return entries.stream()
                .map(entry -> Acl.newBuilder()
                        .setResourceTypeValue(entry.resourceType())
                        .setResourceName(entry.resourceName())
                        .setPatternTypeValue(entry.patternType())
                        .setPrincipal(entry.principal())
                        .setHost(entry.host())
                        .setOperationValue(entry.operation())
                        .setPermissionTypeValue(entry.permissionType())
                        .build())
                .toList();
    }
}
