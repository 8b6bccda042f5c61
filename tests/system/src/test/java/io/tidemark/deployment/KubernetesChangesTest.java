// SPDX-License-Identifier: Apache-2.0
package io.tidemark.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of a release, on a real control plane whose six hosts in three zones run no pod and therefore no hook. */
@Tag("full")
class KubernetesChangesTest {
    private static final String CHART = "packaging/helm";
    private static final String RELEASED = "\"$ROOT/target/release-0.3.0/packaging/helm\"";
    private static final AtomicInteger NAMESPACES = new AtomicInteger();

    private static @Nullable Sandbox shared;

    private final Sandbox sandbox = Objects.requireNonNull(shared);

    @BeforeAll
    static void startControlPlane(@TempDir Path directory) throws IOException, InterruptedException {
        Tools.assumeInstalled();
        assertThat(Tools.ROOT.resolve("target/release-0.3.0"))
                .as("the release; run build/install-release")
                .isDirectory();
        shared = Sandbox.forHosts("kubernetes-changes", directory);
        shared.run("""
                bash "$SCRIPTS/kubernetes.sh" no-node
                ln -s "$ROOT/packaging" packaging
                printf '%s\\n' 'image: tidemark' 'replicas: 4' 'rackFrom: pod' 'tls: {enabled: false}' 'storage: {size: 1024Mi, className: fast}' > values.yaml
                # The released chart sets this itself, and the tests compare its files with the present chart's.
                echo 'settings: {default.replication.factor: 3}' >> values.yaml
                for host in a1 a2 b1 b2 c1 c2; do cat <<END
                ---
                apiVersion: v1
                kind: Node
                metadata: {name: $host, labels: {kubernetes.io/hostname: $host, topology.kubernetes.io/zone: ${host%?}}}
                status: {allocatable: {cpu: 1000, memory: 4000Gi, pods: 200}}
                END
                done | kubectl create --filename -
                kubectl taint nodes --all node.kubernetes.io/not-ready-
                """);
    }

    @BeforeEach
    void useANewNamespace() {
        sandbox.run("""
                kubectl create namespace test-%1$d
                kubectl config set-context test --namespace test-%1$d
                """.formatted(NAMESPACES.incrementAndGet()));
    }

    @AfterAll
    static void stopControlPlane() throws IOException {
        if (shared != null) {
            shared.close();
        }
    }

    @Test
    void aRefusedStatefulSetLeavesEveryNodeItsSettings() {
        sandbox.run(apply(RELEASED, ""));
        Map<String, String> released = mountedFiles();
        sandbox.run(apply(CHART, ""));
        assertThat(mountedFiles()).hasSize(4).isEqualTo(released);
        for (String change : List.of(
                "voters=1",
                "clusterId=other",
                "storage.size=2Gi,replicas=3",
                "headlessService=true,tls.enabled=true",
                "replicas=3,settings.num.partitions=7,nodeSelector.-=invalid")) {
            assertThat(sandbox.refused(apply(CHART, "--set " + change))).contains("StatefulSet");
            assertThat(mountedFiles()).as(change).isEqualTo(released);
        }
    }

    @Test
    void aRefusedUpgradeFromTheReleasedChartLeavesEveryNodeItsSettings() {
        sandbox.run(apply(RELEASED, ""));
        Map<String, String> released = mountedFiles();

        for (String change : List.of("voters=1", "clusterId=other", "storage.size=2Gi,replicas=3")) {
            assertThat(sandbox.refused(apply(CHART, "--set " + change))).contains("StatefulSet");
            assertThat(mountedFiles()).as(change).hasSize(4).isEqualTo(released);
        }

        sandbox.run("kubectl delete configmap tm-fixed\n" + apply(CHART, ""));
        assertThat(mountedFiles()).isEqualTo(released);
        assertThat(sandbox.run("kubectl get configmap tm --output yaml")).contains("tm-3.properties");
    }

    @Test
    void theManualsCommandChangesNoResourceUnlessItCanChangeAll() throws IOException {
        String command = "version=1.34\n" + Manual.example("kubernetes.md", "--dry-run=server &&");
        sandbox.run(command);
        String before = resources();

        sandbox.refused(command.replace("--no-hooks", "--no-hooks --set voters=1,console.enabled=true"));

        assertThat(resources()).isEqualTo(before);
    }

    @Test
    void helmRefusesAFixedValueBeforeAnythingChanges() {
        sandbox.run(helm(CHART, "--values values.yaml"));
        String before = resources();

        Map.of(
                        "storage.size=2Gi,replicas=3", "storage.size cannot change",
                        "storage.className=slow", "storage.className cannot change",
                        "headlessService=true", "headlessService cannot change",
                        "voters=1", "voters cannot change",
                        "tls.enabled=true", "would split the cluster")
                .forEach((change, message) -> assertThat(sandbox.refused(helm(CHART, "--reuse-values --set " + change)))
                        .contains(message));

        assertThat(resources()).isEqualTo(before);
        sandbox.run(helm(CHART, "--reuse-values --set storage.size=1Gi"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anInstalledReleaseKeepsItsTlsModeWithoutAValue(boolean tls) {
        sandbox.run(helm(CHART, "--set image=tidemark,rackFrom=pod,tls.enabled=" + tls));
        String template = "kubectl get statefulset tm --output jsonpath='{.spec.template}'";
        String before = sandbox.run(template);

        sandbox.run(helm(CHART, "--reset-values --set image=tidemark,rackFrom=pod"));

        assertThat(sandbox.run(template)).isEqualTo(before);
        assertThat(before.contains("TIDEMARK_INSECURE")).isNotEqualTo(tls);
    }

    /** No pod runs here, so the test runs the hook's script with the hook's account. */
    @Test
    void theIssuerStoresCertificatesAndNeverReplacesItsAuthorities() {
        String issue =
                "PATH=$DISTRIBUTION:$PATH KUBERNETES_SERVICE_HOST=10.77.0.1 KUBERNETES_SERVICE_PORT=6443 ACCOUNT=$PWD/account"
                        + " MOUNTS=$PWD/mounts bash packaging/helm/files/issue-certificates.sh tm ";
        sandbox.run("""
                rm -rf account mounts; mkdir -p account mounts/ca mounts/client
                kubectl config view --minify --output jsonpath='{..namespace}' > account/namespace
                kubectl config view --flatten --output jsonpath='{..certificate-authority-data}' | base64 -d > account/ca.crt
                helm template tm packaging/helm --set image=tidemark --show-only templates/issuer.yaml | kubectl apply --filename -
                kubectl create token tm-issue-certificates > account/token
                touch mounts/client/admin.crt
                """);
        assertThat(sandbox.run(issue + "a; kubectl get secrets --output name; rm mounts/client/admin.crt"))
                .contains("did not issue")
                .doesNotContain("secret/");

        sandbox.run(issue + "a");
        assertThat(sandbox.refused(issue + "a")).contains("cannot store the Secret tm-ca");
        assertThat(sandbox.run("""
                secret() { kubectl get secret "tm-$1" --output "go-template={{index .data \\"$2\\" | base64decode}}"; }
                for file in {node,client}-ca.{crt,key}; do secret ca $file > mounts/ca/$file; done
                %s a b,10.0.0.1
                secret admin tls.crt | openssl verify -CAfile mounts/ca/client-ca.crt
                secret node-1 tls.crt | openssl verify -CAfile mounts/ca/node-ca.crt
                secret node-1 tls.crt | openssl x509 -noout -ext subjectAltName
                """.formatted(issue))).contains("DNS:b", "10.0.0.1", "tidemark://node/1");
    }

    @Test
    void aReleaseWhoseSettingsTurnOnTlsCanBeUpgraded() {
        sandbox.run(helm(CHART, "--values values.yaml --set settings.ssl.ca.location=/etc/tidemark/own/ca.crt"));

        sandbox.run(helm(CHART, "--reuse-values --set replicas=5"));

        assertThat(sandbox.refused(helm(CHART, "--values values.yaml"))).contains("would split the cluster");
    }

    @Test
    void theReleasedChartUpgradesWithItsValuesAndRollsBack() {
        sandbox.run(helm(RELEASED, "--values values.yaml"));
        sandbox.await("kubectl get pod tm-0 tm-1 tm-2 tm-3");
        Map<String, String> released = mountedFiles();

        for (String values : List.of("--reuse-values", "--values values.yaml")) {
            sandbox.run(helm(CHART, values));
            assertThat(mountedFiles()).isEqualTo(released);
            assertThat(sandbox.run("kubectl get serviceaccounts --output name")).doesNotContain("serviceaccount/tm");
            // No pod becomes ready, so pod 0 still has the old template.
            assertThat(sandbox.run("kubectl get configmap tm --output yaml")).contains("tm-0.properties");
        }
        sandbox.run("helm rollback tm 1 --no-hooks");

        assertThat(mountedFiles()).isEqualTo(released);
        assertThat(sandbox.run("kubectl get configmaps --output name")).isEqualTo("configmap/tm");
    }

    @Test
    void volumesGrowByTheManualWithoutARestart() throws IOException {
        sandbox.run("""
                kubectl create --filename - <<END
                ---
                {apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: growing}, provisioner: example.com/none, allowVolumeExpansion: true}
                END
                for number in 0 1 2 3; do cat <<END
                ---
                apiVersion: v1
                kind: PersistentVolume
                metadata: {name: volume-$number}
                spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], storageClassName: growing, hostPath: {path: /unused}}
                END
                done | kubectl create --filename -
                """ + helm(CHART, "--values values.yaml --set storage.className=growing"));
        sandbox.await(
                "kubectl wait pvc data-tm-{0..3} --for jsonpath='{.status.phase}'=Bound; kubectl get pod tm-{0..3}");
        String pods =
                "kubectl get pods --output jsonpath='{.items[*].metadata.uid}{.items[*].metadata.deletionTimestamp}'";
        String before = sandbox.run(pods);

        sandbox.run(Manual.example("kubernetes.md", "kubectl patch"));
        sandbox.run(Manual.example("kubernetes.md", "--cascade=orphan") + " --no-hooks");

        sandbox.run("kubectl wait statefulset/tm --for jsonpath='{.status.updatedReplicas}'=4 --timeout 3m");
        assertThat(sandbox.run(pods)).isEqualTo(before);
        assertThat(sandbox.run("kubectl get pvc,statefulset --output jsonpath='{..spec.resources.requests.storage}'"))
                .isEqualTo("200Gi 200Gi 200Gi 200Gi 200Gi");
    }

    @Test
    void reusedValuesCannotLeaveTheBrokersWithoutRacks() throws IOException {
        createPods("rackFrom=pod", List.of(0));
        sandbox.run("""
                kubectl wait pod tm-0 --for condition=PodScheduled --timeout 3m
                kubectl label pod tm-0 topology.kubernetes.io/zone-
                """);
        String upgrade = helm(CHART, "--values values.yaml --dry-run=server");

        assertThat(sandbox.refused(upgrade)).contains("rackFrom=node");

        sandbox.run(upgrade + " --set rackFrom=node");
        sandbox.run("kubectl label pod tm-0 topology.kubernetes.io/zone=a\n" + upgrade);
    }

    @Test
    void votersTakeDifferentZonesAlsoWhenBrokersAreScheduledFirst() throws IOException {
        for (String required : List.of("false", "false", "false", "true")) {
            useANewNamespace();
            createPods("replicas=6,rackFrom=none,requireVoterSpread=" + required, List.of(0, 3, 4, 1, 2, 5));
            sandbox.run("kubectl wait pods --all --for condition=PodScheduled --timeout 3m");

            List<String> zones = sandbox.run(
                            "kubectl get pods --output jsonpath='{.items[*].spec.nodeName}' | tr -d 12 | tr ' ' '\\n'")
                    .lines()
                    .toList();
            assertThat(zones.subList(0, 3)).containsExactlyInAnyOrder("a", "b", "c");
            assertThat(zones.subList(3, 6)).containsExactlyInAnyOrder("a", "b", "c");
        }
    }

    @Test
    void aDrainEvictsOnePodAtATime() {
        sandbox.run(apply(CHART, "--set replicas=3"));
        sandbox.await("kubectl get pod tm-{0..2}");
        sandbox.run("""
                kubectl patch pod tm-{0..2} --subresource status --patch '{"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}'
                kubectl wait poddisruptionbudget/tm --for jsonpath='{.status.disruptionsAllowed}'=1 --timeout 3m
                """);
        String evict = """
                echo '{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%2$s"}}' |
                    kubectl create --raw /api/v1/namespaces/test-%1$d/pods/%2$s/eviction --filename -
                """;

        sandbox.run(evict.formatted(NAMESPACES.get(), "tm-0"));

        assertThat(sandbox.refused(evict.formatted(NAMESPACES.get(), "tm-1"))).contains("disruption budget");
    }

    /** Creates the StatefulSet's pods, without their volumes, in another order than its controller would. */
    private void createPods(String values, List<Integer> ids) throws IOException {
        JsonObject template = JsonParser.parseString(sandbox.run("helm template tm " + CHART
                        + " --values values.yaml --show-only templates/statefulset.yaml --set " + values
                        + " | kubectl create --dry-run=client --filename - --output jsonpath='{.spec.template}'"))
                .getAsJsonObject();
        template.addProperty("apiVersion", "v1");
        template.addProperty("kind", "Pod");
        JsonObject spec = template.getAsJsonObject("spec");
        spec.getAsJsonArray("containers").get(0).getAsJsonObject().remove("volumeMounts");
        StringBuilder pods = new StringBuilder();
        for (int id : ids) {
            JsonObject metadata = template.getAsJsonObject("metadata");
            metadata.addProperty("name", "tm-" + id);
            metadata.getAsJsonObject("labels").addProperty("statefulset.kubernetes.io/pod-name", "tm-" + id);
            pods.append(template);
        }
        Files.writeString(sandbox.directory.resolve("pods.json"), pods);
        sandbox.await("kubectl get serviceaccount default");
        sandbox.run("kubectl create --filename pods.json");
    }

    /** The files that a new pod of the StatefulSet would find in its settings directory. */
    private Map<String, String> mountedFiles() {
        JsonArray items = JsonParser.parseString(sandbox.run("kubectl get statefulsets,configmaps --output json"))
                .getAsJsonObject()
                .getAsJsonArray("items");
        String volumes =
                field(items.get(0), "spec", "template", "spec", "volumes").toString();
        Map<String, String> files = new TreeMap<>();
        for (JsonElement map : items.asList().subList(1, items.size())) {
            if (volumes.contains("\"name\":" + field(map, "metadata", "name"))) {
                field(map, "data")
                        .getAsJsonObject()
                        .asMap()
                        .forEach((name, text) -> files.put(name, text.getAsString()));
            }
        }
        return files;
    }

    private static JsonElement field(JsonElement object, String... path) {
        JsonElement found = object;
        for (String name : path) {
            found = found.getAsJsonObject().get(name);
        }
        return found;
    }

    private String resources() {
        return sandbox.run("kubectl get configmaps,services,statefulsets,deployments"
                + " --output jsonpath='{range .items[*]}{.metadata.name}{.data}{.spec}{end}'");
    }

    private static String helm(String chart, String options) {
        return "helm upgrade --install tm " + chart + " --no-hooks " + options;
    }

    private static String apply(String chart, String options) {
        return "helm template tm " + chart + " --values values.yaml --no-hooks --kube-version 1.34 " + options
                + " | kubectl apply --filename -";
    }
}
