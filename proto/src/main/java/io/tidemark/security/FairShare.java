// SPDX-License-Identifier: Apache-2.0
package io.tidemark.security;

/**
 * How much of a limit one user may take, where nothing can be taken back. A user may hold eight times what it leaves free. So a
 * single user gets about 86 %, and one that holds little still grows while a larger one no longer can. A 32nd is reserved for nodes
 * and super users. Every voter applies this rule to partitions, so a change needs a feature level.
 */
public final class FairShare {
    /** The user of a caller that is subject to no share. */
    public static final String EXEMPT = "";

    private static final int HELD_PER_FREE = 8;
    private static final int RESERVE_FRACTION = 32;

    private FairShare() {}

    /** Whether a user may hold {@code held} when all users together then hold {@code used}. */
    public static boolean allows(long held, long used, long capacity) {
        return held / HELD_PER_FREE < capacity - capacity / RESERVE_FRACTION - used;
    }
}
