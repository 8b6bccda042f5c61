// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security;

import static io.tidemark.v1.AclOperation.ACL_OPERATION_ALL;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_DESCRIBE;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_CLUSTER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.admin.Admin;
import io.tidemark.security.Acls;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.ExportUsersResponse;
import io.tidemark.v1.UserRecord;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@Tag("ci")
class UserExportTest {
    private static final ExportUsersResponse NONE = ExportUsersResponse.getDefaultInstance();

    @Test
    void aListedUserExportsEveryVerifierButThoseOfAdministrators() {
        try (EmbeddedCluster cluster = EmbeddedCluster.secure(1, Map.of("credential.export.users", "User:link"));
                Admin admin = Admin.create(cluster.clientConfig());
                Admin link = Admin.create(cluster.security().passwordConfig("link", "secret"));
                Admin app = Admin.create(cluster.security().passwordConfig("app", "secret"))) {
            List.of("admin", "app", "link", "ops")
                    .forEach(user -> admin.security().setPassword(user, "secret"));
            admin.security()
                    .createAcls(List.of(
                            Acls.allow("User:ops", ACL_OPERATION_ALL, ACL_RESOURCE_TYPE_CLUSTER, Acls.CLUSTER_NAME),
                            Acls.allow(
                                    "User:app", ACL_OPERATION_DESCRIBE, ACL_RESOURCE_TYPE_CLUSTER, Acls.CLUSTER_NAME)));

            ExportUsersResponse export = link.security().exportUsers(NONE);
            assertThat(export.getAdministratorsList()).containsExactly("admin", "link", "ops");
            assertThat(export.getUsersList())
                    .filteredOn(user -> user.getVerifiersCount() > 0)
                    .map(UserRecord::getName)
                    .containsExactly("app");
            assertThat(link.security().exportUsers(export)).isSameAs(export);
            assertThatThrownBy(() -> app.security().exportUsers(NONE)).hasMessageContaining("CLUSTER_ALTER_SECURITY");
            admin.security().deleteUser("app");
            assertThat(link.security().exportUsers(export).getUsersCount()).isEqualTo(3);
        }
    }

    @Test
    @Tag("full")
    void aConnectionWithoutTlsOrAClusterWithoutAnAuthorizerExportsNothing() {
        try (EmbeddedCluster cluster = EmbeddedCluster.of(1);
                Admin admin = Admin.create(cluster.clientConfig())) {
            assertThatThrownBy(() -> admin.security().exportUsers(NONE)).hasMessageContaining("only over TLS");
        }
        try (EmbeddedCluster cluster = EmbeddedCluster.secure(1, Map.of("authorizer.mode", "off"));
                Admin admin = Admin.create(cluster.clientConfig())) {
            assertThatThrownBy(() -> admin.security().exportUsers(NONE)).hasMessageContaining("authorizer.mode");
        }
    }
}
