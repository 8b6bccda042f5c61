// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.List;

/** One sequence on one broker. It starts with two empty topics and no groups, and removes what it created. */
final class Run implements AutoCloseable {
    final TopicSteps topics;
    final DataSteps data;
    final AdminSteps admin;
    final GroupSteps groups;
    final ClassicSteps classic;
    final ConsumerSteps consumers;
    final AgingSteps aging;

    private final Client client;

    Run(Broker broker, Versions versions) {
        client = new Client(broker, versions);
        topics = new TopicSteps(client);
        data = new DataSteps(client);
        admin = new AdminSteps(client, topics);
        groups = new GroupSteps(client);
        classic = new ClassicSteps(client, groups);
        consumers = new ConsumerSteps(client, groups);
        aging = new AgingSteps(client, topics, groups);
        groups.awaitCoordinator();
        topics.setUp();
    }

    /** Runs a step and returns its requests with their responses. */
    List<Exchange> apply(Step step) {
        try {
            step.kind().apply(this, client.begin(step));
            if (step.kind().mayLeaveEmptyGroup()) {
                groups.removeUnused();
            }
        } catch (IllegalStateException stuck) {
            client.observe("failure", stuck.getMessage());
        }
        return List.copyOf(client.transcript);
    }

    @Override
    public void close() {
        classic.tearDown();
        consumers.tearDown();
        groups.tearDown();
        topics.tearDown();
        client.close();
    }

    void restart() {
        client.broker.restart().run();
        client.close();
        classic.disconnect();
        groups.awaitCoordinator();
        topics.awaitChanges();
    }
}
