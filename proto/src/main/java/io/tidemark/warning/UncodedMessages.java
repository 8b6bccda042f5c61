// SPDX-License-Identifier: Apache-2.0
package io.tidemark.warning;

import io.tidemark.v1.PlanWarning;

/**
 * The only place that reads a decision from one of Tidemark's own messages. A cluster below feature level 12 sends and stores
 * these without a code. Its nodes match the same phrases, so the messages must keep them.
 */
public final class UncodedMessages {
    /** Begins the warnings that make a failover exit with 3 because of transactions. */
    public static final String AT_RISK = "Transactions are at risk. ";

    /** Begins the warnings about changes of access that only the old source has. */
    public static final String ACCESS_DIFFERS = "Access differs: ";

    /** Begins the reason of a copy that stopped because its source lost records. */
    public static final String TRUNCATED = "the source was truncated";

    private UncodedMessages() {}

    static PlanWarning warning(String sentence) {
        if (sentence.startsWith(AT_RISK)) {
            return WarningCode.TRANSACTIONS_AT_RISK.of(sentence);
        }
        return (sentence.startsWith(ACCESS_DIFFERS) ? WarningCode.ACCESS_DIFFERS : WarningCode.UNCLASSIFIED)
                .of(sentence);
    }

    /** Whether a stored stop reason says that the source lost records. The only other reason is expired tombstones. */
    public static boolean isTruncation(String stopReason) {
        return stopReason.startsWith(TRUNCATED);
    }
}
