// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.junit.jupiter.api.Test;

class AuthorizedOperationsTest {
    @Test
    void theOperationsOnTheClusterAreShownOnlyToACallerThatMayDescribeIt() {
        assertThat(onCluster(Permission.CLUSTER_CREATE)).isZero();
        assertThat(onCluster(Permission.CLUSTER_CREATE, Permission.CLUSTER_DESCRIBE))
                .isEqualTo((1 << AclOperation.CREATE.code()) | (1 << AclOperation.DESCRIBE.code()));
    }

    private static int onCluster(Permission... granted) {
        Authorizer authorizer =
                (context, permission, resource) -> List.of(granted).contains(permission);
        return AuthorizedOperations.of(
                authorizer, RequestContext.LOCAL, Permission.Resource.CLUSTER, Authorizer.CLUSTER);
    }
}
