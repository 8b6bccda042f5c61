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
    /** The actions, with their share of the generated steps. */
    enum Kind {
        PRODUCE(60, run -> run.data::produce),
        FETCH(36, run -> run.data::fetch),
        FETCH_SESSION(3, run -> run.data::fetchInSession),
        LIST_OFFSETS(20, run -> run.data::listOffsets),
        EPOCH_END(5, run -> run.data::epochEnd),
        INIT_PRODUCER(2, run -> run.data::initProducer),
        DELETE_RECORDS(4, run -> run.data::deleteRecords),
        METADATA(6, run -> run.topics::metadata),
        DESCRIBE_PARTITIONS(3, run -> run.topics::describePartitions),
        CREATE_TOPICS(3, run -> run.topics::create),
        DELETE_TOPICS(1, run -> run.topics::delete),
        CREATE_PARTITIONS(2, run -> run.topics::createPartitions),
        ALTER_CONFIGS(2, run -> run.admin::alterConfigs),
        DESCRIBE_CONFIGS(2, run -> run.admin::describeConfigs),
        REPLICAS(3, run -> run.admin::replicas),
        CLUSTER(2, run -> run.admin::cluster),
        FIND_COORDINATOR(3, run -> run.groups::findCoordinator),
        COMMIT(14, run -> run.groups::commit),
        FETCH_OFFSETS(14, run -> run.groups::fetchOffsets),
        DELETE_OFFSETS(4, run -> run.groups::deleteOffsets),
        DESCRIBE_GROUPS(8, run -> run.groups::describe),
        LIST_GROUPS(4, run -> run.groups::list),
        DELETE_GROUPS(3, run -> run.groups::delete),
        CLASSIC_JOIN(12, run -> run.classic::join),
        CLASSIC_LEAVE(4, run -> run.classic::leave),
        CLASSIC_REQUEST(16, run -> run.classic::probe),
        CONSUMER_JOIN(8, run -> run.consumers::join),
        CONSUMER_LEAVE(3, run -> run.consumers::leave),
        CONSUMER_REQUEST(12, run -> run.consumers::probe),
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
            return EnumSet.of(DELETE_TOPICS, COMMIT, DELETE_OFFSETS, CLASSIC_JOIN, CLASSIC_REQUEST)
                    .contains(this);
        }

        void apply(Run run, Dice dice) {
            action.apply(run).accept(dice);
        }
    }

    /** A sequence. The kinds without a share take seconds, so they appear only in a slow sequence, once each. */
    static List<Step> generate(long seed, int length, boolean isSlow) {
        Dice dice = new Dice(seed);
        List<Kind> weighted = Stream.of(Kind.values())
                .flatMap(kind -> Collections.nCopies(kind.weight, kind).stream())
                .toList();
        List<Step> steps = new ArrayList<>();
        while (steps.size() < length) {
            steps.add(new Step(weighted.get(dice.below(weighted.size())), dice.below(1_000_000)));
        }
        for (Kind kind : Kind.values()) {
            if (isSlow && kind.weight == 0) {
                steps.add(dice.below(length), new Step(kind, dice.below(1_000_000)));
            }
        }
        return steps;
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
