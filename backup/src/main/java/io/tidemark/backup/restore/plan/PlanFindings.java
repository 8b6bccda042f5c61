// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.restore.plan.RestoreOptions.Flag;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/** Collects the problems and warnings of a plan. Each list keeps its first entries and counts the rest. */
final class PlanFindings {
    private static final int LINES_MAX = 50;

    private final RestoreOptions options;
    private final Lines problems = new Lines();
    private final Lines warnings = new Lines();
    private final Lines omissions = new Lines();
    private final Set<String> caveats = new LinkedHashSet<>();
    private final Set<String> doubts = new LinkedHashSet<>();

    PlanFindings(RestoreOptions options) {
        this.options = options;
    }

    void problem(String text) {
        problems.add(text);
    }

    void warning(String text) {
        warnings.add(text);
    }

    /** A warning about the restore as a whole, which those about single topics must not displace. There are few. */
    void caveat(String text) {
        caveats.add(text);
    }

    /** A caveat that the result may be inexact: an omission, unless the operator has accepted it with the flag. */
    void doubt(String text, Flag acceptance) {
        if (options.has(acceptance)) {
            caveat(text);
        } else {
            String option = "--" + acceptance.name().toLowerCase(Locale.ROOT).replace('_', '-');
            omissionOfWhole(text + " Pass " + option + " to accept that.");
        }
    }

    /** A caveat that is also an omission. */
    void omissionOfWhole(String text) {
        caveats.add(text);
        doubts.add(text);
    }

    /** Something that was asked for, and that the restore leaves out or cannot establish. */
    void omission(String text) {
        warnings.add(text);
        omissions.add(text);
    }

    /** Something that the backup lacks: a problem, unless the operator accepts it. */
    void loss(String text, String remedy) {
        if (options.has(Flag.ALLOW_GAPS)) {
            omission(text + ".");
        } else {
            problem(text + ". " + remedy + ", or pass --allow-gaps to restore what the backup has.");
        }
    }

    List<String> problems() {
        return problems.toList();
    }

    List<String> warnings() {
        return Stream.concat(warnings.toList().stream(), caveats.stream()).toList();
    }

    List<String> omissions() {
        return Stream.concat(omissions.toList().stream(), doubts.stream()).toList();
    }

    /** Whether there is an omission that is not about the restore as a whole. */
    boolean omitsParts() {
        return !omissions.kept.isEmpty();
    }

    private static final class Lines {
        private final List<String> kept = new ArrayList<>();
        private long omitted;

        void add(String text) {
            if (kept.size() < LINES_MAX) {
                kept.add(text);
            } else {
                omitted++;
            }
        }

        List<String> toList() {
            return omitted == 0
                    ? List.copyOf(kept)
                    : Stream.concat(kept.stream(), Stream.of(omitted + " more are not shown."))
                            .toList();
        }
    }
}
