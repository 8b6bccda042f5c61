// SPDX-License-Identifier: Apache-2.0
package io.tidemark.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The chart's release "tm", on a Kubernetes of its own whose namespace enforces the restricted Pod Security profile. */
final class Release implements AutoCloseable {
    static final String BOOTSTRAP = "tm.default.svc.cluster.local:9092";
    static final String NODES = "--selector app.kubernetes.io/component=node";

    final Sandbox sandbox;

    Release(String name, Path directory) throws IOException, InterruptedException {
        sandbox = Sandbox.forContainers(name, directory);
    }

    void startKubernetes() {
        sandbox.run("bash \"$SCRIPTS/kubernetes.sh\"");
    }

    static String host(int id) {
        return "tm-" + id + ".default.svc.cluster.local";
    }

    static String helm(String options) {
        return "helm upgrade --install tm \"$ROOT/packaging/helm\" --values \"$SCRIPTS/values.yaml\" --timeout 5m "
                + options;
    }

    void apply(String options, int replicas) {
        sandbox.run(helm(options));
        awaitSettled(replicas);
    }

    /** Waits until exactly so many pods run the current template and have caught up. */
    void awaitSettled(int replicas) {
        sandbox.await("""
                kubectl rollout status statefulset/tm --timeout 60s
                [ "$(kubectl get pods %1$s --output name | wc -l)" = %2$d ]
                for id in $(seq 0 $((%2$d - 1))); do %3$s; done
                """.formatted(NODES, replicas, get("$id", "/in-sync")));
    }

    /** The command that reads an HTTP endpoint of a pod. */
    static String get(String id, String path) {
        return "curl --fail --silent --show-error --max-time 10 \"http://$(kubectl get pod tm-" + id
                + " --output jsonpath='{.status.podIP}'):9094" + path + "\"";
    }

    /** A field of every node's pod. */
    List<String> pods(String path) {
        return List.of(sandbox.run("kubectl get pods " + NODES + " --output jsonpath='{.items[*]" + path + "}'")
                .split(" ", -1));
    }

    /** Signals the JVMs behind the kubelet's back, all at once. */
    void signal(String signal, List<Integer> ids) {
        StringBuilder script = new StringBuilder("kill -" + signal);
        ids.forEach(id -> script.append(" $(pgrep --full 'config/tm-[" + id + "].properties')"));
        sandbox.run(script.toString());
    }

    /** Kills the JVMs, and waits until the kubelet has replaced each. */
    void kill(List<Integer> ids) {
        String path = ".status.containerStatuses[0].restartCount";
        List<String> before = pods(path);
        signal("KILL", ids);
        Sandbox.waiting().pollInterval(Sandbox.SLOW_POLL).untilAsserted(() -> {
            List<String> after = pods(path);
            assertThat(ids).allMatch(id -> !after.get(id).equals(before.get(id)));
        });
    }

    @Override
    public void close() throws IOException {
        sandbox.close();
    }
}
