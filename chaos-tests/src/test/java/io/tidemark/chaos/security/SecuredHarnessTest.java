// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.process.ClusterSetup;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.process.ProxyNetwork;
import io.tidemark.chaos.process.Storage;
import io.tidemark.client.admin.Admin;
import io.tidemark.security.Acls;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclResourceType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class SecuredHarnessTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @Test
    void observesReloadsAndDenialsAndReportsAnOutsiderWhoIsServed(@TempDir Path directory) throws IOException {
        ClusterSetup setup = new ClusterSetup(
                Path.of(System.getProperty("tidemark.home")), directory, 1, Storage.PLAIN, List.of(), false, Map.of());
        try (ProcessCluster cluster = ProcessCluster.start(setup.secured().withKafka(), new ProxyNetwork());
                Admin workload = Admin.create(cluster.config());
                Outsider outsider = new Outsider(cluster.credentials(), cluster.plan(1), "orders")) {
            assertThat(workload.security().whoAmI().getSuperUser()).isFalse();
            workload.createTopic("orders", 1, 1, Map.of());
            ProcessCluster.await("the state page", LIMIT, () -> ProcessCluster.state(cluster.plan(1)) != null);

            CertificateRotation rotation = new CertificateRotation(cluster, cluster.plan(1));
            ProcessCluster.await("a reload and a denial", LIMIT, () -> {
                step(rotation);
                outsider.step();
                return !rotation.reloads().isEmpty() && outsider.denials() > 0;
            });
            assertThat(outsider.admissions()).isZero();

            workload.security()
                    .createAcls(List.of(Acls.allow(
                            "User:*",
                            AclOperation.ACL_OPERATION_DESCRIBE,
                            AclResourceType.ACL_RESOURCE_TYPE_TOPIC,
                            "orders")));
            ProcessCluster.await("the outsider to be served", LIMIT, () -> {
                outsider.step();
                return outsider.admissions() > 0;
            });
        }
    }

    private static void step(CertificateRotation rotation) {
        try {
            rotation.step();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
