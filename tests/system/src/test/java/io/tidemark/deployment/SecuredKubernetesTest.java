// SPDX-License-Identifier: Apache-2.0
package io.tidemark.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The chart's optional parts together: TLS from Secrets, node ports, racks from the node, the backup and the console. */
@Tag("full")
class SecuredKubernetesTest {
    private static final String OPTIONS = "--set tls.enabled=true,rackFrom=node,console.enabled=true"
            + ",settings.metrics.anonymous=true"
            + ",external.enabled=true,external.type=NodePort,external.host=10.77.0.1"
            + ",backup.enabled=true,backup.claim=backup,backup.repository=/backup/tm"
            + ",backup.drill.enabled=true,backup.prune.enabled=true,backup.prune.keep=30d";
    private static final List<String> OUTSIDE = List.of("10.77.0.1:30095", "10.77.0.1:30096", "10.77.0.1:30097");
    private static final String CREDENTIALS = "security.protocol=SSL ssl.truststore.type=PEM ssl.keystore.type=PEM"
            + " ssl.truststore.location=certs/node-ca.crt ssl.keystore.location=certs/user-admin.pem";

    @Test
    void certificatesAreRenewedUnderLoadFromOutside(@TempDir Path directory) throws Exception {
        try (Release release = new Release("secured-kubernetes", directory)) {
            Sandbox sandbox = release.sandbox;
            install(release);
            Workload client = new Workload(sandbox, "java", "kafka " + OUTSIDE.get(0), 3, CREDENTIALS);
            List<String> containers = release.pods(".status.containerStatuses[0].containerID");

            sandbox.run("tidemark cert renew certs/node-?.pem\n" + Manual.example("kubernetes.md", "create secret"));
            sandbox.await("""
                    for id in 0 1 2; do
                        served=$(openssl s_client -connect 10.77.0.1:$((30095 + id)) < /dev/null | openssl x509 -noout -serial)
                        [ "$served" = "$(openssl x509 -in certs/node-$id.pem -noout -serial)" ]
                    done
                    """);
            assertThat(release.pods(".status.containerStatuses[0].containerID")).isEqualTo(containers);
            client.survived("the renewal");

            // The hooks of an upgrade log in too.
            release.apply("--reuse-values --set tls.enabled=true", 3);
            assertThat(client.verify()).containsExactlyInAnyOrderElementsOf(OUTSIDE);
            assertThat(sandbox.run("tidemark broker list --client-config-file certs/user-admin.properties"
                            + " --bootstrap-server " + Release.BOOTSTRAP))
                    .contains("zone-a");
            assertThat(sandbox.refused("tidemark topic list --client-config ssl.ca.location=certs/node-ca.crt"
                            + " --bootstrap-server " + OUTSIDE.get(0)))
                    .containsIgnoringCase("authenticat");
            sandbox.await("kubectl exec deployment/tm-backup -- tidemark backup list --repo /backup/tm | grep "
                    + client.topic);
            runScheduledJobs(sandbox);
            sandbox.start("kubectl port-forward deployment/tm-console 8080");
            sandbox.await(
                    "kubectl logs deployment/tm-console | grep 127.0.0.1:8080; curl --fail http://127.0.0.1:8080/");
        }
    }

    @Test
    void aReleaseThatSetsNothingAboutTlsServesOnlyItsAdministrator(@TempDir Path directory) throws Exception {
        try (Release release = new Release("default-kubernetes", directory)) {
            Sandbox sandbox = release.sandbox;
            release.startKubernetes();
            release.apply("--set tls.enabled=null", 3);
            sandbox.run(Manual.example("kubernetes.md", "secret() {"));
            String topics = "tidemark topic list --bootstrap-server " + Release.BOOTSTRAP;

            sandbox.run(topics + " --client-config-file admin.properties");
            assertThat(sandbox.refused(topics + " --client-config ssl.ca.location=node-ca.crt"))
                    .containsIgnoringCase("authenticat");
            sandbox.refused(topics);
            assertThat(sandbox.refused(Release.get("0", "/metrics"))).containsPattern("40[13]");

            // A new pod gets a certificate from the same authorities.
            release.apply("--set tls.enabled=null,replicas=4", 4);
            sandbox.run(topics + " --client-config-file admin.properties");
        }
    }

    /** Each job exits with 0 only if it has passed, and the metrics of all three nodes show that it was recorded. */
    private static void runScheduledJobs(Sandbox sandbox) {
        for (String job : List.of("drill", "prune")) {
            sandbox.run("kubectl create job first-%1$s --from cronjob/tm-%1$s".formatted(job));
            String conditions = "kubectl get job first-" + job + " --output jsonpath='{.status.conditions[*].type}'";
            sandbox.await(conditions + " | grep -E 'Complete|Failed'");
            assertThat(sandbox.run(conditions))
                    .as(sandbox.run("kubectl logs job/first-" + job))
                    .contains("Complete");
        }
        // An age that counts from 1970 has ten digits, or an exponent.
        sandbox.await(
                "metrics=$(for id in 0 1 2; do " + Release.get("$id", "/metrics") + "; done)\n"
                        + "[ \"$(grep -cE '^tidemark_(restore_drill|prune)_age_seconds [0-9]{1,3}(\\.[0-9]+)?$' <<< \"$metrics\")\" = 6 ]");
    }

    private static void install(Release release) throws IOException {
        release.startKubernetes();
        release.sandbox.run(Manual.example("kubernetes.md", "cert init").replace("kafka.example.com", "10.77.0.1"));
        release.sandbox.run(Manual.example("kubernetes.md", "create secret"));
        release.sandbox.run("""
                kubectl create --filename - <<END
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: backup}
                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                END
                """);
        release.apply(OPTIONS, 3);
    }
}
