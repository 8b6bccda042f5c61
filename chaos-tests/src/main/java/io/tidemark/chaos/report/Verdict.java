// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.report;

import io.tidemark.simulator.history.FaultRecord;
import io.tidemark.simulator.history.RunRecord;
import io.tidemark.simulator.invariant.RunInvariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The verdict on a run. A run with too little activity proves nothing, so it is invalid rather than good.
 *
 * @param anomalies the violations of each violated property
 * @param gaps the reasons why the run is inconclusive; empty if it is conclusive
 */
public record Verdict(Map<String, List<String>> anomalies, List<String> gaps) {
    private static final long LEAST_ACKNOWLEDGED_PER_MINUTE = 5_000;
    private static final double LEAST_OK_SHARE = 0.6;
    private static final int LEAST_ELECTIONS_PER_MINUTE = 3;
    private static final int LEAST_GENERATIONS_PER_MINUTE = 3;
    private static final int LEAST_COMMITS_PER_MINUTE = 20;
    private static final long USUAL_RECOVERY_NANOS = 30_000_000_000L;
    private static final double MINUTE_NANOS = 60e9;

    /**
     * Checks the invariants over a run, and whether it had enough activity.
     *
     * @param loadNanos how long clients worked, without the time that they needed for missing writes
     * @param electionsExpected whether the faults of the run must make leaders change
     */
    public static Verdict of(RunRecord run, long loadNanos, boolean electionsExpected) {
        Map<String, List<String>> anomalies = new TreeMap<>();
        List<String> gaps = new ArrayList<>();
        for (RunInvariant invariant : RunInvariant.all()) {
            List<String> violations = invariant.violations(run);
            if (violations.isEmpty()) {
                continue;
            }
            if (invariant.isAboutTime() && !run.conditions().stalls().isEmpty()) {
                gaps.add(invariant.name() + ": " + violations.get(0) + ", but "
                        + run.conditions().stalls());
            } else {
                anomalies.put(invariant.name(), violations);
            }
        }
        gaps.addAll(gaps(run, loadNanos, electionsExpected));
        return new Verdict(anomalies, gaps);
    }

    /** The number of acknowledged writes that a valid run with a load of this duration has. */
    public static long leastAcknowledged(long loadNanos) {
        return (long) Math.ceil(LEAST_ACKNOWLEDGED_PER_MINUTE * (loadNanos / MINUTE_NANOS));
    }

    private static List<String> gaps(RunRecord run, long loadNanos, boolean electionsExpected) {
        double minutes = loadNanos / MINUTE_NANOS;
        RunFigures figures = RunFigures.of(run);
        List<String> gaps = new ArrayList<>();
        if (figures.acknowledged() < leastAcknowledged(loadNanos)) {
            gaps.add("only " + figures.acknowledged() + " writes acknowledged");
        }
        if (figures.okShare() < LEAST_OK_SHARE) {
            gaps.add("only " + Math.round(figures.okShare() * 100) + " % of the writes acknowledged");
        }
        double faultMinutes = (loadNanos - slowRecoveryNanos(run)) / MINUTE_NANOS;
        if (electionsExpected && figures.elections() < LEAST_ELECTIONS_PER_MINUTE * faultMinutes) {
            gaps.add("only " + figures.elections() + " elections");
        }
        if (figures.generations() < LEAST_GENERATIONS_PER_MINUTE * minutes) {
            gaps.add("only " + figures.generations() + " generations of the group");
        }
        if (figures.commits() < LEAST_COMMITS_PER_MINUTE * minutes) {
            gaps.add("only " + figures.commits() + " commits of the group");
        }
        if (run.faults().isEmpty()) {
            gaps.add("no fault");
        }
        for (FaultRecord fault : run.faults()) {
            if (!fault.isProven()) {
                gaps.add("nothing shows that " + fault.fault() + " of " + fault.targets() + " took effect");
            }
        }
        return gaps;
    }

    /** How much longer than usual the run waited for replicas to rejoin. It could inject no fault in that time. */
    private static long slowRecoveryNanos(RunRecord run) {
        return run.faults().stream()
                .mapToLong(fault -> Math.max(0, fault.recoveryNanos().orElse(0) - USUAL_RECOVERY_NANOS))
                .sum();
    }

    /** Whether no property was violated and the run is conclusive. */
    public boolean isGood() {
        return anomalies.isEmpty() && gaps.isEmpty();
    }

    /** A short label for the verdict. */
    public String word() {
        if (!anomalies.isEmpty()) {
            return "ANOMALIES " + anomalies.keySet();
        }
        return gaps.isEmpty() ? "good" : "INVALID " + gaps;
    }
}
