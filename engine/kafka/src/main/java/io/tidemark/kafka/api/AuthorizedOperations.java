// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.api;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;

/** The bit field of the operations that a caller may perform on a resource (KIP-430). */
public final class AuthorizedOperations {
    private AuthorizedOperations() {}

    /** The operations on a topic name, a group id or {@link Authorizer#CLUSTER}. As in Kafka, only the resource's own ACLs count, and the cluster's operations are hidden from a caller that may not describe it. */
    public static int of(Authorizer authorizer, RequestContext context, Permission.Resource kind, String resource) {
        if (kind == Permission.Resource.CLUSTER && !authorizer.allows(context, Permission.CLUSTER_DESCRIBE, resource)) {
            return 0;
        }
        return Stream.of(Permission.values())
                .filter(permission ->
                        permission.resource() == kind && authorizer.allowsDirectly(context, permission, resource))
                .flatMap(AuthorizedOperations::operations)
                .mapToInt(operation -> 1 << operation.code())
                .sum();
    }

    private static Stream<AclOperation> operations(Permission permission) {
        return switch (permission) {
            case TOPIC_READ, GROUP_READ -> Stream.of(AclOperation.READ);
            case TOPIC_WRITE -> Stream.of(AclOperation.WRITE);
            case TOPIC_CREATE, CLUSTER_CREATE -> Stream.of(AclOperation.CREATE);
            case TOPIC_DELETE, GROUP_DELETE -> Stream.of(AclOperation.DELETE);
            case TOPIC_ALTER, CLUSTER_ALTER -> Stream.of(AclOperation.ALTER);
            case TOPIC_DESCRIBE, GROUP_DESCRIBE, CLUSTER_DESCRIBE -> Stream.of(AclOperation.DESCRIBE);
            case TOPIC_ALTER_CONFIGS, GROUP_ALTER_CONFIGS, CLUSTER_ALTER_CONFIGS ->
                Stream.of(AclOperation.ALTER_CONFIGS);
            case TOPIC_DESCRIBE_CONFIGS, GROUP_DESCRIBE_CONFIGS, CLUSTER_DESCRIBE_CONFIGS ->
                Stream.of(AclOperation.DESCRIBE_CONFIGS);

            case CLUSTER_IDEMPOTENT_WRITE -> Stream.of(AclOperation.IDEMPOTENT_WRITE);
            case CLUSTER_ACTION -> Stream.of(AclOperation.CLUSTER_ACTION);
            default -> Stream.empty();
        };
    }
}
