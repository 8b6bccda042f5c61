// SPDX-License-Identifier: Apache-2.0
package io.tidemark.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * The chart on a real Kubernetes of one node. A Kafka client writes throughout each test. Afterwards no write may have failed or
 * be missing, and the cluster must be healthy, with its first id and voters. Each test can run alone.
 */
@Tag("full")
class KubernetesTest {
    private static final List<Integer> VOTERS = List.of(0, 1, 2);
    private static final String READY = ".status.containerStatuses[0].ready";

    private static @Nullable Release shared;
    private static String identity = "";

    private final Release release = Objects.requireNonNull(shared);
    private final Sandbox sandbox = release.sandbox;
    private Workload client;

    @BeforeAll
    static void install(@TempDir Path directory) throws IOException, InterruptedException {
        Release release = new Release("kubernetes", directory);
        shared = release;
        release.startKubernetes();
        release.apply("", 3);
        identity = identity(release.sandbox);
    }

    @BeforeEach
    void startWriting() {
        client = new Workload(sandbox, "kafka " + Release.BOOTSTRAP, 3);
    }

    @AfterEach
    void nothingIsLost(TestInfo test) throws IOException {
        String name = test.getTestMethod().orElseThrow().getName();
        try {
            client.survived(name);
            assertThat(client.verify()).contains(Release.host(0) + ":9092");
            sandbox.await(command("cluster health"));
            assertThat(identity(sandbox)).isEqualTo(identity);
        } finally {
            sandbox.saveLogs(name);
        }
    }

    @AfterAll
    static void stopKubernetes() throws IOException {
        if (shared != null) {
            shared.close();
        }
    }

    @Test
    void aKilledPodReturnsWithItsRack() {
        release.kill(List.of(1));
        release.awaitSettled(3);

        assertThat(brokers())
                .extracting(broker -> broker.get("rack").getAsString())
                .containsOnly("zone-a");
    }

    @Test
    void anUpgradeReplacesEveryPod() {
        List<String> before = release.pods(".metadata.uid");

        release.apply("--reuse-values --set settings.num.partitions=7", 3);

        assertThat(release.pods(".metadata.uid")).doesNotContainAnyElementsOf(before);
        assertThat(sandbox.run("kubectl exec tm-0 -- cat /etc/tidemark/config/tm-0.properties"))
                .contains("num.partitions=7");
    }

    @Test
    void invalidValuesAreRefusedBeforeAnythingChanges() {
        String state = "kubectl get configmaps,statefulsets --output jsonpath='{.items[*].data}{.items[*].spec}'";
        String before = sandbox.run(state);

        assertThat(sandbox.refused(Release.helm("--set voters=1"))).contains("voters cannot change to 1");
        assertThat(sandbox.refused(Release.helm("--set clusterId=other"))).contains("clusterId cannot change to other");
        assertThat(sandbox.refused(Release.helm("--set tls.enabled=true"))).contains("would split the cluster");
        assertThat(sandbox.refused(Release.helm("--set settings.num.partitons=3") + " >&2"))
                .contains("num.partitons", "num.partitions");

        assertThat(sandbox.run(state)).isEqualTo(before);
    }

    @Test
    void scalingFillsNewBrokersAndEmptiesThemAgainAcrossAControllerKill() {
        List<String> voters = release.pods(".metadata.uid");

        release.apply("--reuse-values --set replicas=5", 5);
        Sandbox.waiting().pollInterval(Sandbox.SLOW_POLL).untilAsserted(() -> assertThat(brokers())
                .hasSize(5)
                .allMatch(broker -> broker.get("inSync").getAsInt() > 0));
        client.survived("scaling to five");

        int controller = query(sandbox, "quorum describe").get("leader").getAsInt();
        Sandbox.Job shrinking = sandbox.start(Release.helm("--reuse-values --set replicas=3"));
        sandbox.await("kubectl get job tm-decommission");
        sandbox.await("pgrep --full 'Main broker [d]ecommission' || ! kubectl get job tm-decommission");
        release.kill(List.of(controller));
        shrinking.output();
        release.awaitSettled(3);

        assertThat(brokers()).extracting(broker -> broker.get("id").getAsInt()).isEqualTo(VOTERS);
        assertThat(release.pods(".metadata.uid")).isEqualTo(voters);
    }

    @Test
    void aPodStaysReadyWhileTheQuorumIsDown() {
        release.signal("STOP", List.of(1, 2));
        try {
            sandbox.await("! " + Release.get("0", "/ready"));
            // The kubelet needs three failed probes to mark a pod, so pod 0 would be marked about as early as these.
            Sandbox.waiting()
                    .pollInterval(Sandbox.SLOW_POLL)
                    .during(Duration.ofSeconds(5))
                    .until(() -> release.pods(READY).equals(List.of("true", "false", "false")));
            sandbox.run(Release.get("0", "/joined"));
        } finally {
            release.signal("CONT", List.of(1, 2));
        }
        release.awaitSettled(3);
    }

    @Test
    void votersWhoseVolumesAreReplacedInTurnRejoinUnaided() {
        String volumes = "kubectl get pvc data-tm-{0..2} --output jsonpath='{.items[*].spec.volumeName}'";
        String[] before = sandbox.run(volumes).split(" ", -1);

        // As in the manual, only the pod's readiness separates one replacement from the next.
        for (int id : VOTERS) {
            sandbox.run("kubectl delete pvc data-tm-%1$d --wait=false; kubectl delete pod tm-%1$d".formatted(id));
            sandbox.await("kubectl wait pod/tm-" + id + " --for condition=Ready --timeout 60s");
        }
        release.awaitSettled(3);

        assertThat(sandbox.run(volumes).split(" ", -1)).hasSize(3).doesNotContain(before);
    }

    @Test
    void aDrainTakesNoSecondPodWhileTheFirstHasNoHost() {
        try {
            assertThat(sandbox.refused("kubectl drain sandbox --delete-emptydir-data --timeout 15s"))
                    .contains("disruption budget");
            sandbox.await("kubectl get pods --field-selector status.phase=Pending --output name | grep pod/tm-");
            client.awaitProgress();
            assertThat(release.pods(".status.phase")).containsExactlyInAnyOrder("Running", "Running", "Pending");
        } finally {
            sandbox.run("kubectl uncordon sandbox");
        }
        release.awaitSettled(3);
    }

    @Test
    void allPodsGetNewAddressesAtOnce() {
        List<String> before = release.pods(".status.podIP");

        sandbox.run("kubectl delete pods --grace-period 1 " + Release.NODES);
        release.awaitSettled(3);

        assertThat(release.pods(".status.podIP")).doesNotContainAnyElementsOf(before);
    }

    @Test
    void killingEveryContainerAtOnceCausesNoUncleanElection() {
        release.kill(VOTERS);
        release.awaitSettled(3);

        assertThat(sandbox.start(command("doctor --output json")).awaitOutput())
                .contains("\"findings\"")
                .doesNotContain("PARTITION_UNCLEAN_ELECTION");
    }

    @Test
    void aReinstallationFindsItsVolumes() {
        // The second command returns when the pods have ended.
        sandbox.run("helm uninstall tm; kubectl delete pods --grace-period 1 " + Release.NODES);
        assertThat(sandbox.refused(Release.helm("--set voters=1"))).contains("voters cannot change to 1");

        release.apply("", 3);
    }

    private List<JsonObject> brokers() {
        return query(sandbox, "broker list").getAsJsonArray("brokers").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    private static String identity(Sandbox sandbox) {
        JsonObject quorum = query(sandbox, "quorum describe");
        List<String> voters = quorum.getAsJsonArray("voters").asList().stream()
                .map(JsonElement::toString)
                .sorted()
                .toList();
        assertThat(voters).hasSameSizeAs(VOTERS);
        return quorum.get("clusterId") + " " + voters;
    }

    private static JsonObject query(Sandbox sandbox, String words) {
        return JsonParser.parseString(sandbox.run(command(words + " --output json")))
                .getAsJsonObject();
    }

    private static String command(String words) {
        return "tidemark " + words + " --bootstrap-server " + Release.host(0) + ":9092";
    }
}
