// SPDX-License-Identifier: Apache-2.0
package io.tidemark.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.tidemark.engine.broker.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code helm template} makes of valid and invalid values. */
@Tag("full")
class ChartTest {
    @BeforeAll
    static void needsHelm() {
        Tools.assumeInstalled();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            image=                                                        | image is not set
            replica=5                                                     | replica
            replicas=three                                                | want integer
            voters=2                                                      | must be one of 1, 3, 5
            replicas=2                                                    | the 3 voters need a pod each
            replicas=17                                                   | raise maxReplicas
            storage.size=100GB                                            | /storage/size
            resources.limits.memory=null                                  | resources.limits.memory is not set
            resources.limits.memory=2Gi                                   | resources.requests.memory is 4Gi, which is above
            resources.limits.cpu=500m                                     | resources.requests.cpu is 1, which is above
            toolResources.limits.memory=500000000                         | toolResources.requests.memory is 512Mi
            settings.node.id=4                                            | the chart sets node.id itself
            settings.super.users={a,b}                                    | super.users is a list
            tls.certManager=true,tls.enabled=false                        | set tls.enabled=true
            tier.url=/var/lib/tidemark/tier                               | a store that all pods share
            external.enabled=true                                         | external.host is not set
            external.enabled=true,external.host=k                         | external.host needs {id}
            backup.enabled=true,backup.repository=/tmp/b,backup.claim=c   | must outlive its pod
            backup.drill.enabled=true                                     | set backup.enabled=true
            backup.prune.enabled=true                                     | backup.prune.keep is not set
            backup.prune.keep=30                                          | /backup/prune/keep
            extraVolumes[0].name=tls,extraVolumes[0].secret.secretName=s  | already have a volume named tls
            extraVolumes[0].name=s,extraVolumes[0].secretName=s           | /extraVolumes/0/secretName
            extraVolumeMounts[0].name=s,extraVolumeMounts[0].mountPath=/s | add it to extraVolumes
            monitoring.rules=rules.yml                                    | pass the file with --set-file
            """)
    void anInvalidValueIsExplained(String values, String explanation) throws Exception {
        Tools.Result result = template("--set", values);

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.output()).contains(explanation);
    }

    @Test
    void externalAccessWithoutTlsNeedsItsOwnConsent() throws Exception {
        String values = "tls.enabled=false,external.enabled=true,external.host=k,external.type=NodePort";

        assertThat(template("--set", values).output()).contains("gives everyone full access");
    }

    @Test
    void aNewReleaseIsSecuredWithCertificatesThatItIssues(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("node.properties"), properties(0));

        NodeConfig.load(file, Map.of(), Map.of()).checkExposure();
        assertThat(template().output()).doesNotContain("TIDEMARK_INSECURE", "insecure=");
        assertThat(render("issuer"))
                .contains(
                        Release.host(2) + ",tm,",
                        "resourceNames: [\"tm-ca\",\"tm-admin\",\"tm-node-0\",\"tm-node-1\",\"tm-node-2\"]");
    }

    @ParameterizedTest
    @CsvSource({"tls.enabled=true", "tls.enabled=false", "tls.certManager=true"})
    void anExplicitChoiceOfTlsKeepsTheChartFromIssuingCertificates(String values) throws Exception {
        assertThat(template("--set", values).output()).contains("StatefulSet").doesNotContain("issue-certificates");
    }

    @Test
    void aReleaseWithoutTlsAcceptsTheRiskInAWayThatOlderImagesIgnore() throws Exception {
        assertThat(render("statefulset", "--set", "tls.enabled=false")).contains("TIDEMARK_INSECURE");
        assertThat(render("hooks", "--set", "tls.enabled=false")).contains("TIDEMARK_INSECURE");
        assertThat(properties(0, "--set", "tls.enabled=false")).doesNotContain("insecure");
    }

    @Test
    void theConsoleTakesArgumentsAndTheRegistrysCredentials() throws Exception {
        String values =
                "console.enabled=true,console.arguments={--schema-registry=http://r},console.registrySecret=login";

        assertThat(render("tools", "--set", values))
                .contains(
                        "\"--schema-registry-credentials=/etc/tidemark/registry/credentials\",\"--schema-registry=http://r\"",
                        "mountPath: /etc/tidemark/registry",
                        "secretName: \"login\"")
                .doesNotContain("containerPort");
        assertThat(render("tools", "--set", "console.enabled=true")).doesNotContain("registry");
    }

    @Test
    void scalingChangesNeitherThePodsNorTheVoters() throws Exception {
        String three = render("statefulset", "--set", "tls.enabled=true");
        String five = render("statefulset", "--set", "tls.enabled=true,replicas=5");

        assertThat(five).isEqualTo(three.replace("replicas: 3", "replicas: 5"));
        assertThat(properties(2, "--set", "replicas=5")).isEqualTo(properties(2));
    }

    @Test
    void settingsReachTheNodeAsTheyWereTyped(@TempDir Path directory) throws Exception {
        Path values = Files.writeString(directory.resolve("values.yaml"), """
                replicas: 5
                tls: {enabled: true}
                external: {enabled: true, host: "k{id}.example.com"}
                settings:
                  log.retention.ms: 2592000000
                  balancer.mode: off
                  ssl.principal.mapping.rules: RULE:^CN=(\\w+)$/$1/
                """);

        String text = properties(4, "--values", values.toString(), "--set", "settings.num.partitions=12");
        NodeConfig config =
                NodeConfig.load(Files.writeString(directory.resolve("node.properties"), text), Map.of(), Map.of());

        assertThat(config.nodeId()).isEqualTo(4);
        assertThat(text.lines())
                .contains(
                        "process.roles=broker",
                        "log.retention.ms=2592000000",
                        "balancer.mode=off",
                        "num.partitions=12",
                        "ssl.principal.mapping.rules=RULE:^CN=(\\\\w+)$/$1/")
                .anyMatch(line -> line.endsWith(",EXTERNAL://k4.example.com:9095"));
    }

    @Test
    void theTierReachesTheNodesWithItsCredentials() throws Exception {
        String values =
                "tier.url=s3://logs/tier?region=eu-west-1,tier.envSecret=keys,tier.serviceAccountAnnotations.role=r";

        assertThat(properties(1, "--set", values)).contains("remote.log.storage.url=s3://logs/tier?region=eu-west-1");
        assertThat(render("statefulset", "--set", values))
                .contains("secretRef: {name: \"keys\"}", "serviceAccountName: tm");
        assertThat(render("serviceaccount", "--set", values)).contains("annotations: {\"role\":\"r\"}");
        // An upgrade with --reuse-values from an older chart has no such values.
        assertThat(render("statefulset", "--set", "tier=null")).isEqualTo(render("statefulset"));
    }

    @Test
    void certManagerIsAskedForEachNodesIdentityAndNames() throws Exception {
        String certificates = render("certificates", "--set", "tls.enabled=true,tls.certManager=true,replicas=4");

        assertThat(certificates.split("---", -1))
                .filteredOn(resource -> resource.contains("secretName: tm-node-3"))
                .singleElement()
                .asString()
                .contains("tidemark://node/3", Release.host(3), "\"tm.default.svc\"", "issuerRef: {name: tm-node-ca}");
    }

    @Test
    void theShippedAlertsBecomeARuleResource() throws Exception {
        assertThat(render("monitoring", "--set-file", "monitoring.rules=packaging/prometheus/tidemark-rules.yml"))
                .contains("kind: PrometheusRule", "alert: TidemarkNoActiveController", "{{ $value }}");
    }

    @Test
    void theDrillAndThePruneRunOnTheBackupsRepositoryAndHost() throws Exception {
        String[] jobs =
                render("schedules", "--values", "build/every-chart-option.yaml").split("kind: CronJob", -1);

        assertThat(jobs[1]).contains("[\"drill\",\"restore\",\"--repo\",\"/backup/main\"", "podAffinity", "secretRef");
        assertThat(jobs[2])
                .contains("\"prune\",\"--keep\",\"30d\",\"--record\",\"--yes\"", "concurrencyPolicy: Forbid");
    }

    @Test
    void theManualsValuesScheduleAnEncryptedBackupWithUsers(@TempDir Path directory) throws Exception {
        String values = Files.writeString(
                        directory.resolve("values.yaml"), Manual.example("scheduled-jobs.md", "passphraseSecret: "))
                .toString();
        String passphrase = "{\"secretKeyRef\":{\"key\":\"passphrase\",\"name\":\"backup-passphrase\"}}";

        assertThat(render(
                        "tools",
                        "--values",
                        values,
                        "--set",
                        "console.enabled=true,backup.arguments={--include-users}"))
                .containsOnlyOnce(passphrase)
                .containsOnlyOnce("--include-users")
                .contains("--include-quotas");
        assertThat(render("tools", "--values", values)).contains("--include-users");
        assertThat(render("tools", "--values", values, "--set", "tls.enabled=false"))
                .contains(passphrase)
                .doesNotContain("--include-users");
        assertThat(render("schedules", "--values", values).split("kind: CronJob", -1))
                .filteredOn(job -> job.contains(passphrase))
                .hasSize(2);
    }

    @Test
    void theJobsCanBeEnabledOnTheReusedValuesOfTheReleasedChart() throws Exception {
        String enabled = "backup.enabled=true,backup.repository=s3://b,backup.drill.enabled=true"
                + ",backup.prune.enabled=true,backup.prune.keep=30d";
        String absent = "backup.drill.schedule=null,backup.drill.deadlineSeconds=null,backup.drill.arguments=null";

        assertThat(render("schedules", "--set", enabled, "--set", absent, "--set", absent.replace("drill", "prune")))
                .isEqualTo(render("schedules", "--set", enabled));
    }

    @ParameterizedTest
    @CsvSource({"memory, 4096Mi", "memory, 4e10", "memory, 5G", "cpu, 1000m", "cpu, 1.5"})
    void aLimitAtOrAboveItsRequestIsAcceptedInEverySpelling(String name, String limit) throws Exception {
        assertThat(render("statefulset", "--set", "resources.limits." + name + "=" + limit))
                .contains(limit);
    }

    /** As under Argo CD, Helm cannot look up the installed settings. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            tls.enabled=false                              | tls.enabled=true                               | true
            tls.enabled=true                               | tls.enabled=false                              | true
            tls.enabled=true                               | tls.enabled=true                               | false
            tls.enabled=false                              | tls.enabled=true,settings.ssl.node.mode=accept | false
            tls.enabled=true,settings.ssl.node.mode=accept | tls.enabled=false                              | false
            """)
    void theFirstHookRefusesToSwitchTlsInOneStep(String before, String after, boolean refused, @TempDir Path directory)
            throws Exception {
        Files.writeString(directory.resolve("node.properties"), properties(0, "--set", before) + "\n");
        String arguments = render("hooks", "--set", after, "--api-versions", "v1/ConfigMap")
                .lines()
                .filter(line -> line.matches(" +args: .*"))
                .findFirst()
                .orElseThrow();
        List<String> words = new ArrayList<>();
        JsonParser.parseString(arguments.substring(arguments.indexOf('[')).replace("$$", "$"))
                .getAsJsonArray()
                .forEach(word -> words.add(word.getAsString().replace("/tmp/", directory + "/")));
        // The check of the settings themselves would need the pod's certificates.
        words.set(0, "tidemark() { :; }\n" + words.get(0));
        words.addAll(0, List.of("env", "FIXED=voters=3", "INSTALLED=" + directory, "bash", "-c"));

        Tools.Result result = Tools.run(words);

        assertThat(result.exitCode()).as(result.output()).isEqualTo(refused ? 1 : 0);
        assertThat(result.output().contains("would split the cluster")).isEqualTo(refused);
    }

    @ParameterizedTest
    @CsvSource({"v1.35.0-gke.1, replicas=3", "1.27.3, 'replicas=1,voters=1'", "v1.34.1-eks-1, rackFrom=pod"})
    void racksFromThePodNeedNoRightOutsideTheNamespace(String version, String values) throws Exception {
        assertThat(template("--kube-version", version, "--set", values).output())
                .contains("TIDEMARK_BROKER_RACK")
                .doesNotContain("ClusterRole", "automountServiceAccountToken: true");
    }

    @ParameterizedTest
    @CsvSource({"1.27.3", "v1.34.1-eks-1"})
    void aKubernetesWithoutZoneLabelsOnPodsNeedsAChoiceOfRacks(String version) throws Exception {
        Tools.Result refused = template("--kube-version", version);

        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.output()).contains("rackFrom=node", "rackFrom=none");
        assertThat(render("statefulset", "--kube-version", version, "--set", "rackFrom=node"))
                .contains("add-rack.sh");
        assertThat(render("statefulset", "--kube-version", version, "--set", "rackFrom=none"))
                .doesNotContain("add-rack.sh", "TIDEMARK_BROKER_RACK");
    }

    /** The node's default factor fits the brokers that are present, and lets a topic grow. One that is set does not. */
    @Test
    void aSmallReleaseDoesNotFixTheReplicationFactorOfItsTopics() throws Exception {
        assertThat(properties(0, "--set", "replicas=1,voters=1"))
                .doesNotContain("replication.factor")
                .isEqualTo(properties(0, "--set", "replicas=3,voters=1"));
    }

    @Test
    void theConfigMapWithTheReleasesNameKeepsItsFilesAndNoNodeMountsIt() throws Exception {
        assertThat(render("configmap", "--set", "tls.enabled=true", "--api-versions", "v1/ConfigMap")
                        .split("---", -1))
                .filteredOn(resource -> resource.contains("name: \"tm\""))
                .singleElement()
                .asString()
                .contains("client.properties: |", "tm-0.properties: |", "tm-2.properties: |");
        assertThat(render("statefulset")).doesNotContainPattern("configMap: \\{name: tm[,}]");
    }

    @Test
    void aToolThatHasNotSeenTheClusterLeavesTheSettingsOfTheReleasedChartAlone() throws Exception {
        assertThat(render("configmap")).doesNotContain("name: \"tm\"");
    }

    @Test
    void everyPodButTheNodesGetsTheToolAnnotations() throws Exception {
        String all = template("--values", "build/every-chart-option.yaml").output();

        assertThat(all.split("\n---\n", -1))
                .filteredOn(resource -> resource.contains("containers:") && !resource.contains("kind: StatefulSet"))
                .hasSize(7)
                .allMatch(resource -> resource.contains("\"sidecar.istio.io/inject\":\"false\""));
    }

    @Test
    void theNodesGetTheirExtraVolumesAndTheirHeadlessService() throws Exception {
        assertThat(render("statefulset", "--values", "build/every-chart-option.yaml"))
                .contains(
                        "\"mountPath\":\"/etc/tidemark/sources\"",
                        "\"secretName\":\"sources\"",
                        "serviceName: tm-pods");
        assertThat(render("services", "--set", "headlessService=true")).contains("\"tm-pods\"", "clusterIP: None");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            voters          | 3                                            | voters    | 1 | 3
            node.properties | controller.quorum.voters=0@a:1,1@b:1,2@c:1   | voters    | 1 | 3
            node.properties | cluster.id=shop                              | clusterId | x | shop
            """)
    void everyHookEndsFirstIfAFixedValueDiffersFromTheInstalledOne(
            String file, String text, String name, String wanted, String present, @TempDir Path installed)
            throws Exception {
        List<String> hooks = render("hooks", "--set", name + "=" + wanted)
                .lines()
                .filter(line -> line.matches(" +(args|env): .*"))
                .map(line -> line.substring(line.indexOf('[')).replace("$$", "$"))
                .toList();
        Files.writeString(installed.resolve("storage.className"), "");
        Files.writeString(installed.resolve(file), text);

        assertThat(hooks).hasSize(6);
        for (int hook = 0; hook < hooks.size(); hook += 2) {
            String script = JsonParser.parseString(hooks.get(hook))
                    .getAsJsonArray()
                    .get(0)
                    .getAsString();
            String fixed = JsonParser.parseString(hooks.get(hook + 1))
                    .getAsJsonArray()
                    .get(0)
                    .getAsJsonObject()
                    .get("value")
                    .getAsString();
            Tools.Result result =
                    Tools.run(List.of("env", "FIXED=" + fixed, "INSTALLED=" + installed, "bash", "-c", script));

            assertThat(result.exitCode()).isOne();
            assertThat(result.output())
                    .startsWith(
                            "%s cannot change to '%s', because the release has '%s'".formatted(name, wanted, present));
        }
    }

    private static String properties(int id, String... options) throws IOException, InterruptedException {
        String file = render("configmap", options).split("tm-" + id + ".properties: \\|\n", -1)[1];
        return String.join(
                "\n",
                file.lines()
                        .takeWhile(line -> line.startsWith("    "))
                        .map(String::strip)
                        .toList());
    }

    private static String render(String file, String... options) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(options));
        words.add("--show-only=templates/" + file + ".yaml");
        Tools.Result result = template(words.toArray(String[]::new));
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private static Tools.Result template(String... options) throws IOException, InterruptedException {
        String helm = Tools.DIRECTORY.resolve("conda/bin/helm").toString();
        List<String> command = new ArrayList<>(
                List.of(helm, "template", "tm", "packaging/helm", "--namespace", "default", "--set", "image=tidemark"));
        command.addAll(List.of(options));
        return Tools.run(command);
    }
}
