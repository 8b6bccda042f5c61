// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.restore.plan.RestoreOptions.Flag;
import io.tidemark.v1.PlanWarning;
import io.tidemark.warning.Warnings;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Collects the refusals and warnings of a plan. It keeps the first of each severity, and counts the rest. */
final class PlanFindings {
    private static final int LINES_MAX = 50;

    private final RestoreOptions options;
    private final Lines refusals = new Lines();
    private final Lines ofParts = new Lines();
    private final Set<PlanWarning> ofWhole = new LinkedHashSet<>();

    private static final class Lines {
        private final List<PlanWarning> listed = new ArrayList<>();

        /** By a warning that has only a code and a severity. */
        private final Map<PlanWarning, Unlisted> unlisted = new LinkedHashMap<>();

        void add(PlanWarning warning) {
            if (listed.stream()
                            .filter(kept -> kept.getSeverity() == warning.getSeverity())
                            .count()
                    < LINES_MAX) {
                listed.add(warning);
                return;
            }
            Unlisted rest = unlisted.computeIfAbsent(
                    warning.toBuilder().clearSubjects().clearMessage().build(), kind -> new Unlisted());
            rest.subjects.addAll(warning.getSubjectsList());
            rest.count++;
        }

        List<PlanWarning> all() {
            List<PlanWarning> all = new ArrayList<>(listed);
            unlisted.forEach((kind, rest) -> all.add(kind.toBuilder()
                    .addAllSubjects(rest.subjects)
                    .setMessage(rest.count + " more are not shown. Their code is " + kind.getCode() + ".")
                    .build()));
            return all;
        }
    }

    private static final class Unlisted {
        private final Set<String> subjects = new LinkedHashSet<>();
        private long count;
    }

    PlanFindings(RestoreOptions options) {
        this.options = options;
    }

    /** A reason why the plan cannot run. */
    void refuse(PlanWarning error) {
        refusals.add(error);
    }

    /** A warning about a single topic or partition. */
    void add(PlanWarning warning) {
        ofParts.add(warning);
    }

    /** A warning about the restore as a whole, which those about single topics must not displace. There are few. */
    void caveat(PlanWarning warning) {
        ofWhole.add(warning);
    }

    /** A caveat that the result may be inexact: an error, unless the operator has accepted it with the flag. */
    void doubt(Flag acceptance, PlanWarning error) {
        String option = "--" + acceptance.name().toLowerCase(Locale.ROOT).replace('_', '-');
        caveat(
                options.has(acceptance)
                        ? Warnings.accepted(error)
                        : extended(error, " Pass " + option + " to accept that."));
    }

    /** Something that the backup lacks: a refusal, unless the operator accepts it. The message has no full stop. */
    void loss(PlanWarning error, String remedy) {
        if (options.has(Flag.ALLOW_GAPS)) {
            add(extended(error, "."));
        } else {
            refuse(extended(error, ". " + remedy + ", or pass --allow-gaps to restore what the backup has."));
        }
    }

    List<PlanWarning> refusals() {
        return refusals.all();
    }

    List<PlanWarning> warnings() {
        return Stream.concat(ofParts.all().stream(), ofWhole.stream()).toList();
    }

    /** Whether there is an error that is not about the restore as a whole. */
    boolean omitsParts() {
        return ofParts.listed.stream().anyMatch(Warnings::isError);
    }

    private static PlanWarning extended(PlanWarning warning, String text) {
        return warning.toBuilder().setMessage(warning.getMessage() + text).build();
    }
}
