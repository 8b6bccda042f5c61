// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.util.Collections;
import java.util.List;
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
        RESTORE(3);

        final int weight;

        Kind(int weight) {
            this.weight = weight;
        }

        /** Whether it ends with the checks that follow every step. */
        boolean checksItself() {
            return Set.of(CATCH_UP, REPAIR, SWITCHOVER, ABORT, FAILOVER, FAILBACK, BACKUP, FOLLOW, PRUNE)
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

    static Step of(Kind kind, SplittableRandom random) {
        return new Step(kind, "aaaabbbc".charAt(random.nextInt(8)), random.nextInt(1_000_000));
    }

    /** Half of the failovers leave a tail on the source, and write other records at its offsets. */
    List<Step> withContext() {
        List<Kind> kinds = kind == Kind.FAILOVER && seed / 7 % 2 == 0
                ? List.of(Kind.PAUSE, Kind.WRITE, Kind.COMMIT, kind, Kind.WRITE)
                : List.of(kind);
        return kinds.stream().map(each -> new Step(each, topic, seed)).toList();
    }

    @Override
    public String toString() {
        return kind + " " + topic + " " + seed;
    }
}
