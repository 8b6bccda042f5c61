// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.isolation;

/** Finds the anomalies of a transactional history, in time that is about linear in its size. */
public final class IsolationChecker {
    /** Names of {@link Findings#counts}. */
    public static final String COMMITTED = "committed transactions";

    public static final String ABORTED = "aborted transactions";
    public static final String UNKNOWN = "transactions with an unknown outcome";
    public static final String RECORDS_READ = "records read";
    public static final String WRITE_CYCLES = "legal cycles with write dependencies";

    private IsolationChecker() {}

    /**
     * Checks a history.
     *
     * @throws IllegalArgumentException if a value was written twice
     */
    public static Findings check(TransactionHistory history) {
        Findings findings = new Findings();
        Outcomes outcomes = new Outcomes(history);
        new WriteChecks(history, outcomes, findings).run();
        new ReadChecks(history, outcomes, findings).run();
        new CycleChecks(history, outcomes, findings).run();
        new OffsetChecks(history, outcomes, findings).run();
        for (Transaction transaction : history.transactions()) {
            findings.count(
                    switch (transaction.outcome()) {
                        case OK -> COMMITTED;
                        case FAIL -> ABORTED;
                        case INFO -> UNKNOWN;
                    },
                    1);
        }
        return findings;
    }
}
