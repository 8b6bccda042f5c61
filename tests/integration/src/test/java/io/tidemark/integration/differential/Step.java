// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** One action of a sequence, which sends one request or several. The seed selects its arguments and versions. */
record Step(Kind kind, int seed) {
    /** The actions, with their share of the generated steps. Those with -1 are added by name. */
    enum Kind {
        PRODUCE(120, run -> run.producers::produce),
        FETCH(72, run -> run.data::fetch),
        FETCH_SESSION(6, run -> run.data::fetchInSession),
        LIST_OFFSETS(40, run -> run.data::listOffsets),
        EPOCH_END(10, run -> run.data::epochEnd),
        INIT_PRODUCER(4, run -> run.data::initProducer),
        DELETE_RECORDS(4, run -> run.data::deleteRecords),
        DESCRIBE_PRODUCERS(6, run -> run.data::describeProducers),
        METADATA(12, run -> run.topics::metadata),
        DESCRIBE_PARTITIONS(6, run -> run.topics::describePartitions),
        CREATE_TOPICS(3, run -> run.topics::create),
        DELETE_TOPICS(1, run -> run.topics::delete),
        CREATE_PARTITIONS(2, run -> run.topics::createPartitions),
        ALTER_CONFIGS(2, run -> run.admin::alterConfigs),
        DESCRIBE_CONFIGS(4, run -> run.admin::describeConfigs),
        REPLICAS(3, run -> run.admin::replicas),
        CLUSTER(4, run -> run.admin::cluster),
        CREATE_ACLS(2, run -> run.acls::create),
        DELETE_ACLS(1, run -> run.acls::delete),
        DESCRIBE_ACLS(4, run -> run.acls::describe),
        QUOTAS(1, run -> run.quotas::alter),
        CREDENTIALS(1, run -> run.users::alter),
        AS_USER(8, run -> run::asUser),
        FIND_COORDINATOR(6, run -> run.groups::findCoordinator),
        COMMIT(28, run -> run.groups::commit),
        FETCH_OFFSETS(28, run -> run.groups::fetchOffsets),
        DELETE_OFFSETS(8, run -> run.groups::deleteOffsets),
        DESCRIBE_GROUPS(16, run -> run.groups::describe),
        LIST_GROUPS(8, run -> run.groups::list),
        DELETE_GROUPS(3, run -> run.groups::delete),
        CLASSIC_JOIN(12, run -> run.classic::join),
        CLASSIC_LEAVE(4, run -> run.classic::leave),
        CLASSIC_REQUEST(32, run -> run.classic::probe),
        CONSUMER_JOIN(8, run -> run.consumers::join),
        CONSUMER_LEAVE(3, run -> run.consumers::leave),
        CONSUMER_REQUEST(12, run -> run.consumers::probe),
        MIGRATION(1, run -> run.migration::migrate),
        PRODUCE_WITHOUT_ID(3, run -> run.producers::produceWithoutId),
        TXN_INIT(5, run -> run.transactions::init),
        TXN_PRODUCE(30, run -> run.transactions::produce),
        TXN_PRODUCE_PLAIN(3, run -> run.transactions::producePlain),
        TXN_OFFSETS(14, run -> run.transactions::sendOffsets),
        TXN_END(18, run -> run.transactions::end),
        TXN_FETCH(14, run -> run.isolation::fetch),
        TXN_LIST_OFFSETS(6, run -> run.isolation::listOffsets),
        TXN_FETCH_OFFSETS(8, run -> run.isolation::fetchOffsets),
        TXN_ADMIN(12, run -> run.isolation::administer),
        RECORDS(3, run -> run.records::write),
        TOPIC_CONFIGS(4, run -> run.records::validateConfigs),
        CLASSIC_STORY(2, run -> run.stories::classic),
        CONSUMER_STORY(2, run -> run.stories::consumer),
        MIXED_STORY(2, run -> run.stories::mixed),
        GROUP_CONFIGS(2, run -> run.groupConfigs::alter),
        SHARE_GROUP(1, run -> run.shares::work),
        TIMED_STORY(-1, run -> run.stories::timed),
        FLAWED_BATCHES(-1, run -> dice -> run.flawed.writeAll(dice.seed())),
        SUBSCRIPTIONS(-1, run -> run::subscribe),
        KNOWN_DATA(-1, run -> dice -> run.known.data()),
        KNOWN_GROUPS(-1, run -> dice -> run.known.groups()),
        KNOWN_TRANSACTIONS(-1, run -> dice -> run.transactions.provokeKnownDifferences()),
        KNOWN_ADMIN(-1, run -> dice -> run.knownAdmin.admin()),
        KNOWN_SECURITY(-1, run -> dice -> run.knownAdmin.security()),
        KNOWN_RESTART(-1, run -> dice -> run.known.around(run::restart)),
        RETRIES_AFTER_RESTART(-1, run -> dice -> run.known.retriesAround(run::restart)),
        CLAIM_SHARED_NAMES(-1, run -> dice -> run.claimSharedNames()),
        BROKER_SETTINGS(-1, run -> run.brokerSettings::change),
        INVALID_IDS(-1, run -> run.users::sendInvalidIds),
        BEFORE_EXPIRY(-1, run -> run.aging::beforeExpiry),
        AFTER_EXPIRY(-1, run -> run.aging::afterExpiry),
        BEFORE_SILENCE(-1, run -> dice -> run.consumers.addSilentMember()),
        AFTER_SILENCE(-1, run -> dice -> run.consumers.awaitEndOfSilentMember()),
        RESTART(0, run -> dice -> run.restart()),
        RETENTION(0, run -> run.aging::retention),
        COMPACTION(0, run -> run.aging::compaction),
        SESSION_EXPIRY(0, run -> run.aging::sessionExpiry);

        private final int weight;

        @SuppressWarnings("ImmutableEnumChecker")
        private final Function<Run, Consumer<Dice>> action;

        Kind(int weight, Function<Run, Consumer<Dice>> action) {
            this.weight = weight;
            this.action = action;
        }

        boolean mayLeaveEmptyGroup() {
            return EnumSet.of(
                            DELETE_TOPICS,
                            COMMIT,
                            DELETE_OFFSETS,
                            CLASSIC_JOIN,
                            CLASSIC_LEAVE,
                            CLASSIC_REQUEST,
                            CONSUMER_REQUEST,
                            AS_USER)
                    .contains(this);
        }

        /** Whether it has topics and groups of its own, so that a difference ends only the step. */
        boolean isIsolated() {
            return EnumSet.range(RECORDS, TIMED_STORY).contains(this);
        }

        boolean suitsAnyUser() {
            return EnumSet.range(PRODUCE, DELETE_GROUPS).contains(this) && this != AS_USER && this != CREDENTIALS;
        }

        void apply(Run run, Dice dice) {
            action.apply(run).accept(dice);
        }
    }

    /** A sequence. The kinds with a share of 0 take seconds, so they appear only in a slow sequence, once each. */
    static List<Step> generate(long seed, int length, boolean isSlow, boolean ownsSharedNames) {
        Dice dice = new Dice(seed);
        List<Kind> weighted = Stream.of(Kind.values())
                .flatMap(kind -> Collections.nCopies(Math.max(0, kind.weight), kind).stream())
                .toList();
        List<Step> steps = new ArrayList<>();
        while (steps.size() < length) {
            steps.add(new Step(weighted.get(dice.below(weighted.size())), dice.below(1_000_000)));
        }
        for (Kind kind : Kind.values()) {
            if (isSlow && kind.weight == 0) {
                steps.add(dice.below(length / 4), new Step(kind, dice.below(1_000_000)));
            }
        }
        if (ownsSharedNames) {
            steps.add(0, new Step(Kind.CLAIM_SHARED_NAMES, 0));
        }
        return steps.stream().distinct().toList();
    }

    static Step parse(String text) {
        String[] parts = text.split(":", -1);
        return new Step(Kind.valueOf(parts[0]), Integer.parseInt(parts[1]));
    }

    @Override
    public String toString() {
        return kind + ":" + seed;
    }
}
