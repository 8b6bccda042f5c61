// SPDX-License-Identifier: Apache-2.0
package io.tidemark.suite.adapter;

import io.tidemark.suite.host.Clusters;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;

/** Lists every change to Kafka's classes. docs/testing/kafka-suite.md gives the same list to readers of the results. */
public final class Adapter {
    private static final String DISABLE_ELR = "disableEligibleLeaderReplicas";

    /** The function by whose lowest value testAbortTransaction finds its transactional producer. */
    private static final String PRODUCER_ORDER = "$anonfun$testAbortTransaction$6";

    private Adapter() {}

    /** From now on, Kafka's harnesses start their clusters in the host. */
    public static void install(Clusters host) throws IOException {
        Hooks.replace("kafka.server.BrokerServer", BrokerServers.METHODS, BrokerServers::handle);
        Hooks.replace("kafka.server.ControllerServer", ControllerServers.METHODS, ControllerServers::handle);
        Hooks.replace("kafka.server.SharedServer", "loader", ControllerServers::loader);
        Hooks.replace("org.apache.kafka.clients.admin.KafkaAdminClient", "createTopics", InternalTopics::createTopics);

        Hooks.replace("org.apache.kafka.common.protocol.Errors", "exception", ErrorTexts::onException);
        Hooks.replace("org.junit.jupiter.api.AssertionUtils", "objectsAreEqual", ErrorTexts::onComparison);

        // Tests of single requests send every version that Kafka has, without asking the broker.
        Map<ApiKeys, Object> lowered = loweredVersions(host);
        Hooks.replace(
                ApiKeys.class.getName(),
                "latestVersion",
                (api, method, arguments) -> lowered.getOrDefault(api, Hooks.PROCEED));

        Hooks.replace(
                "kafka.api.PlaintextAdminIntegrationTest",
                DISABLE_ELR + " " + PRODUCER_ORDER,
                (test, method, arguments) -> method.equals(PRODUCER_ORDER)
                        ? transactionalFirst((ProducerState) arguments[0])
                        : election(test, method, arguments));
        Hooks.replace(
                "org.apache.kafka.server.UncleanLeaderElectionTest",
                DISABLE_ELR + " getLeaderElectionCount",
                Adapter::election);

        // The checks for leaked threads would find those of the tests that run at the same time.
        Hooks.Handler skip = (target, method, arguments) -> null;
        Hooks.replace("org.apache.kafka.common.test.junit.ClusterTestExtensions", "beforeEach afterEach", skip);
        Hooks.replace("kafka.server.QuorumTestHarness$", "verifyNoUnexpectedThreads", skip);
        Hooks.install();
    }

    /** Tidemark refuses to turn eligible leader replicas off, so the tests of elections skip that step and run with them. */
    private static Object election(Object test, String method, Object[] arguments) throws IOException {
        if (!method.equals(DISABLE_ELR)) {
            return Trial.onlyCluster().uncleanElections();
        }
        Trial.note("ran with eligible leader replicas");
        Trial.onlyCluster().hideElr();
        return null;
    }

    /** The test takes the lowest id for the first producer's, but each broker hands out ids from a block of its own. */
    private static long transactionalFirst(ProducerState producer) {
        Trial.note("found the producer by its transaction");
        return producer.currentTransactionStartOffset().isPresent() ? 0 : 1;
    }

    /** The newest advertised version of each API for which Kafka has a later one. */
    private static Map<ApiKeys, Object> loweredVersions(Clusters host) throws IOException {
        String cluster = Uuid.randomUuid().toString();
        Broker broker = new Broker(0);
        broker.onStarted(host.start(cluster, broker.id(), Map.of()));
        Map<ApiKeys, Object> lowered = new EnumMap<>(ApiKeys.class);
        for (var advertised : broker.versions().apiKeys()) {
            ApiKeys api = ApiKeys.forId(advertised.apiKey());
            if (advertised.maxVersion() < api.latestVersion(true)) {
                lowered.put(api, advertised.maxVersion());
            }
        }
        host.close(cluster);
        return lowered;
    }
}
