// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Scanner;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * One operation of a history. A step that does not apply to the state that it finds is skipped.
 *
 * @param topic selects a topic name, or the link that copies it
 * @param seed selects everything else
 */
record Step(Kind kind, char topic, int seed) {
    /** The operations, with their relative frequencies. */
    enum Kind {
        WRITE(26),
        COMMIT(8),
        CREATE(3),
        DELETE(2),
        RECREATE(2),
        GROW(3),
        TRIM(4),
        COMPACT(3),
        EXPIRE(2),
        CATCH_UP(5),
        PAUSE(2),
        PAUSE_TOPIC(2),
        RESUME(2),
        FILTER(3),
        SPLIT(3),
        REPAIR(1),
        SWITCHOVER(6),
        BEGIN_SWITCHOVER(3),
        ABORT(3),
        FAILOVER(5),
        FAILBACK(4),
        BACKUP(9),
        FOLLOW(1),
        PRUNE(3),
        RESTORE(3),

        // These have no weight, so that they leave the other steps of a seed as they are. See drawExtra.
        /** A topic is created, used and deleted, once or twice, between two runs of a backup or of its link. */
        LIFETIME(0),
        SELECT_TOPICS(0),
        SELECT_GROUPS(0),
        BACKUP_PART(0),
        RESTORE_PART(0);

        final int weight;

        Kind(int weight) {
            this.weight = weight;
        }

        /** Whether it ends with the checks that follow every step. */
        boolean checksItself() {
            return Set.of(CATCH_UP, REPAIR, SWITCHOVER, ABORT, FAILOVER, FAILBACK, BACKUP, BACKUP_PART, FOLLOW, PRUNE)
                    .contains(this);
        }

        /** Whether it changes which link or cluster is responsible for a topic. */
        boolean switches() {
            return Set.of(SPLIT, SWITCHOVER, BEGIN_SWITCHOVER, ABORT, FAILOVER, FAILBACK)
                    .contains(this);
        }
    }

    private static final List<Kind> KINDS = Stream.of(Kind.values())
            .flatMap(kind -> Collections.nCopies(kind.weight, kind).stream())
            .toList();

    static Step draw(SplittableRandom random) {
        return of(KINDS.get(random.nextInt(KINDS.size())), random);
    }

    /** One of the steps about lifetimes and selections. A lifetime has a topic of its own. */
    static Step drawExtra(SplittableRandom random) {
        List<Kind> kinds = List.of(
                Kind.LIFETIME,
                Kind.LIFETIME,
                Kind.LIFETIME,
                Kind.SELECT_TOPICS,
                Kind.SELECT_GROUPS,
                Kind.BACKUP_PART,
                Kind.RESTORE_PART);
        Step step = of(kinds.get(random.nextInt(kinds.size())), random);
        return step.kind == Kind.LIFETIME ? new Step(step.kind, 'd', step.seed) : step;
    }

    /** The opposite of {@link #toString}. */
    static Step parse(String text) {
        Scanner words = new Scanner(text);
        return new Step(Kind.valueOf(words.next()), words.next().charAt(0), Integer.parseInt(words.next()));
    }

    static Step of(Kind kind, SplittableRandom random) {
        return new Step(kind, "aaaabbbc".charAt(random.nextInt(8)), random.nextInt(1_000_000));
    }

    /** Half of the failovers leave a tail on the source, and write other records at its offsets. */
    List<Step> withContext() {
        if (kind == Kind.LIFETIME) {
            return lifetimes();
        }
        List<Kind> kinds = kind == Kind.FAILOVER && seed / 7 % 2 == 0
                ? List.of(Kind.PAUSE, Kind.WRITE, Kind.COMMIT, kind, Kind.WRITE)
                : List.of(kind);
        return kinds.stream().map(each -> new Step(each, topic, seed)).toList();
    }

    private List<Step> lifetimes() {
        SplittableRandom random = new SplittableRandom(seed);
        boolean pauses = random.nextInt(3) > 0;
        List<Kind> kinds = new ArrayList<>(pauses ? List.of(Kind.PAUSE) : List.of());
        for (int count = 1 + random.nextInt(2); count > 0; count--) {
            kinds.add(Kind.CREATE);
            Stream.of(Kind.WRITE, Kind.GROW, Kind.COMMIT)
                    .filter(each -> random.nextInt(3) > 0)
                    .forEach(kinds::add);
            kinds.add(Kind.DELETE);
        }
        kinds.addAll(random.nextBoolean() ? List.of(Kind.CREATE, Kind.WRITE) : List.of());
        kinds.addAll(pauses ? List.of(Kind.RESUME, Kind.CATCH_UP) : List.of());
        kinds.addAll(random.nextBoolean() ? List.of(Kind.BACKUP) : List.of());
        return kinds.stream()
                .map(each -> new Step(each, topic, random.nextInt(1_000_000)))
                .toList();
    }

    @Override
    public String toString() {
        return kind + " " + topic + " " + seed;
    }
}
