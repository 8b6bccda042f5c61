// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.memory;

import java.util.Locale;

/**
 * The table of sizes: every consumer of a node's memory and its ceiling. A ceiling is the smallest of a fraction of the heap, a
 * fraction of direct memory and a fixed size. The memory page of the manual describes each row.
 */
public enum Budget {
    // The source, the place, the divisors of the heap and of direct memory, and the fixed size in MiB. A zero sets no
    // limit.
    PRODUCE(Source.TRAFFIC, Place.HEAP, 8, 0, 0),
    FETCH(Source.TRAFFIC, Place.BOTH, 8, 8, 0),
    OPEN(Source.TRAFFIC, Place.HEAP, 8, 0, 0),
    RECEIVE(Source.TRAFFIC, Place.BOTH, 8, 8, 0),
    LARGE_RECEIVE(Source.TRAFFIC, Place.HEAP, 8, 0, 100),
    PAUSED(Source.TRAFFIC, Place.BOTH, 16, 16, 0),
    RESPONSES(Source.TRAFFIC, Place.BOTH, 16, 16, 0),
    CONNECTIONS(Source.TRAFFIC, Place.BOTH, 5, 3.5, 0),
    CALLS(Source.TRAFFIC, Place.HEAP, 8, 0, 0),
    DELAYED(Source.TRAFFIC, Place.HEAP, 32, 0, 0),
    GROUP_REQUESTS(Source.TRAFFIC, Place.HEAP, 16, 0, 0),
    TRANSACTION_REQUESTS(Source.TRAFFIC, Place.HEAP, 16, 0, 0),
    RECENT_BATCHES(Source.TRAFFIC, Place.HEAP, 16, 0, 0),
    MIRROR(Source.TRAFFIC, Place.BOTH, 8, 4, 0),

    PRODUCERS(Source.STATE, Place.HEAP, 4, 0, 0),
    GROUP_OFFSETS(Source.STATE, Place.HEAP, 16, 0, 0),
    GROUP_MEMBERS(Source.STATE, Place.HEAP, 32, 0, 0),
    GROUP_BACKLOG(Source.STATE, Place.HEAP, 32, 0, 0),
    TRANSACTION_IDS(Source.STATE, Place.HEAP, 16, 0, 0),
    TRANSACTION_PARTICIPANTS(Source.STATE, Place.HEAP, 32, 0, 0),

    REPLICA_SEND(Source.RESERVED, Place.DIRECT, 8, 8, 0),
    REPLICA_RECEIVE(Source.RESERVED, Place.BOTH, 16, 16, 0),
    NODE_RECEIVE(Source.RESERVED, Place.DIRECT, 16, 16, 0),
    NODE_CALLS(Source.RESERVED, Place.HEAP, 32, 0, 0),
    PENDING_OFFSETS(Source.RESERVED, Place.HEAP, 64, 0, 0),
    GROUP_CALLERS(Source.RESERVED, Place.HEAP, 64, 0, 0),
    COMPACTION(Source.RESERVED, Place.HEAP, 16, 0, 32),
    AUDIT(Source.RESERVED, Place.HEAP, 64, 0, 4),
    // Allowances, which no code enforces.
    TRANSACTION_ENDS(Source.RESERVED, Place.HEAP, 64, 0, 10),
    METADATA(Source.RESERVED, Place.HEAP, 16, 0, 0),
    RUNTIME(Source.RESERVED, Place.HEAP, 0, 0, 16),
    TIER_READ(Source.RESERVED, Place.HEAP, 8, 8, 0),
    TIER_UPLOAD(Source.RESERVED, Place.HEAP, 16, 16, 0),
    SHARE(Source.RESERVED, Place.HEAP, 32, 0, 0);

    /** Where a budget gets its memory. */
    enum Source {
        /** From the common pool, for as long as a request or connection lasts. */
        TRAFFIC,
        /** From the part of the common pool that may be held indefinitely. */
        STATE,
        /** From its own reservation, whatever the clients hold. */
        RESERVED
    }

    /** Where a budget's bytes can be. */
    enum Place {
        HEAP,
        DIRECT,
        BOTH
    }

    final Source source;
    final Place place;
    final double heapDivisor;
    final double directDivisor;
    final int maxMiB;

    Budget(Source source, Place place, double heapDivisor, double directDivisor, int maxMiB) {
        this.source = source;
        this.place = place;
        this.heapDivisor = heapDivisor;
        this.directDivisor = directDivisor;
        this.maxMiB = maxMiB;
    }

    /** The name in metrics and in the manual. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The estimated size of what the budget counts; 1 if it counts bytes. */
    public int unitBytes() {
        return switch (this) {
            case CONNECTIONS -> 16 << 10;
            case CALLS, NODE_CALLS -> 2 << 10;
            case PRODUCERS -> 200;
            default -> 1;
        };
    }

    /** The ceiling, in the budget's units: connections, calls, producers or otherwise bytes. */
    public long ceiling(long heapBytes, long directBytes) {
        long bytes = Math.min(part(heapBytes, heapDivisor), part(directBytes, directDivisor));
        return (maxMiB == 0 ? bytes : Math.min(bytes, (long) maxMiB << 20)) / unitBytes();
    }

    /** The ceiling of a budget that does not depend on direct memory. */
    public long ceiling(long heapBytes) {
        return ceiling(heapBytes, Long.MAX_VALUE);
    }

    /** The ceiling in the heap in which another budget has the given one. Both must be plain fractions of the heap. */
    public long beside(Budget other, long otherCeiling) {
        return (long) (otherCeiling * (other.heapDivisor / heapDivisor));
    }

    private static long part(long bytes, double divisor) {
        return divisor == 0 ? Long.MAX_VALUE : (long) (bytes / divisor);
    }
}
