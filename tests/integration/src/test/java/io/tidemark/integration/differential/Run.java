// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.List;
import java.util.stream.Stream;

/** One sequence on one broker. It starts with two empty topics and no groups, and removes what it created. */
final class Run implements AutoCloseable {
    final TopicSteps topics;
    final DataSteps data;
    final ProduceSteps producers;
    final RecordSteps records;
    final FlawedBatches flawed;
    final StorySteps stories;
    final KnownDifferences known;
    final KnownAdminDifferences knownAdmin;
    final AdminSteps admin;
    final BrokerSteps brokerSettings;
    final GroupSteps groups;
    final ClassicSteps classic;
    final ConsumerSteps consumers;
    final AgingSteps aging;
    final MigrationSteps migration;
    final AclSteps acls;
    final QuotaSteps quotas;
    final ShareSteps shares;
    final GroupConfigSteps groupConfigs;
    final UserSteps users;
    final TransactionSteps transactions;
    final IsolationSteps isolation;

    private final Client client;

    Run(Broker broker, Versions versions) {
        client = new Client(broker, versions);
        topics = new TopicSteps(client);
        data = new DataSteps(client);
        producers = new ProduceSteps(client);
        records = new RecordSteps(client, topics);
        flawed = new FlawedBatches(client, topics);
        stories = new StorySteps(client, topics);
        admin = new AdminSteps(client, topics);
        brokerSettings = new BrokerSteps(client);
        groups = new GroupSteps(client);
        classic = new ClassicSteps(client, groups);
        consumers = new ConsumerSteps(client, groups);
        aging = new AgingSteps(client, topics, groups);
        migration = new MigrationSteps(client);
        acls = new AclSteps(client, topics);
        quotas = new QuotaSteps(client, topics);
        shares = new ShareSteps(client, topics);
        groupConfigs = new GroupConfigSteps(client, topics);
        users = new UserSteps(client, topics);
        transactions = new TransactionSteps(client, topics);
        isolation = new IsolationSteps(client, transactions);
        known = new KnownDifferences(client, topics, data, producers);
        knownAdmin = new KnownAdminDifferences(client, topics, acls, users);
        groups.awaitCoordinator();
        users.addPermanentUser();
        topics.setUp();
    }

    /** Runs a step and returns its requests with their responses. */
    List<Exchange> apply(Step step, List<Exchange> reference) {
        try {
            step.kind().apply(this, client.begin(step, reference));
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
        transactions.tearDown();
        classic.tearDown();
        consumers.tearDown();
        groups.tearDown();
        topics.tearDown();
        acls.tearDown();
        users.tearDown();
        quotas.tearDown();
        client.close();
    }

    void subscribe(Dice dice) {
        new SubscriptionSteps(client, dice).run(dice);
    }

    void claimSharedNames() {
        client.claimSharedNames();
    }

    /** Runs a step that involves no group member as a user with ACLs. */
    void asUser(Dice dice) {
        Step.Kind kind = dice.any(
                Stream.of(Step.Kind.values()).filter(Step.Kind::suitsAnyUser).toArray(Step.Kind[]::new));
        users.logIn(dice, () -> kind.apply(this, dice));
    }

    void restart() {
        Runnable compareProducers = producers.beforeRestart(topics.describeAll());
        client.broker.restart().run();

        users.onRestart();
        client.close();
        classic.onRestart();
        groups.awaitCoordinator();
        topics.awaitChanges();
        users.addPermanentUser();
        compareProducers.run();
        client.observe("restart", "done");
    }
}
