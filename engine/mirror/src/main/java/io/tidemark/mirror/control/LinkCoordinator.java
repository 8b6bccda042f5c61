// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.LinkStep;
import io.tidemark.mirror.sync.Links;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorReport;
import io.tidemark.v1.PlanWarning;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The loop that runs one link's steps and publishes its report, until it is interrupted. */
final class LinkCoordinator implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(LinkCoordinator.class);
    private static final int SWITCH_POLL_MS = 20;
    private static final int RETRY_MS = 500;
    private static final Set<LinkStep> SETTLED = Set.of(LinkStep.FOLLOW, LinkStep.WATCH, LinkStep.IDLE);
    static final int PROBLEMS_MAX = 100;
    private static final int MESSAGE_MAX_CHARS = 600;

    private final TargetCluster target;
    private final LinkDescriptions descriptions;
    private final String name;
    private final Semaphore changed = new Semaphore(0);
    private volatile boolean stopped;
    private @Nullable LinkSession session;
    private long seenVersion;
    private List<PlanWarning> conflicts = List.of();

    /** Whether the session's servers led to the source at the last search, and no step has failed since. */
    private boolean located;

    LinkCoordinator(TargetCluster target, LinkDescriptions descriptions, String name) {
        this.target = target;
        this.descriptions = descriptions;
        this.name = name;
    }

    /** Ends the pause between steps if the link has changed. */
    synchronized void onLink(MirrorLink link) {
        if (link.getVersion() != seenVersion) {
            seenVersion = link.getVersion();
            changed.release();
        }
    }

    /** Ends the loop after the current step. */
    void stop() {
        stopped = true;
        changed.release();
    }

    @Override
    public void run() {
        try {
            int pollMs = SWITCH_POLL_MS;
            while (!stopped) {
                changed.drainPermits();
                ClusterImage image = target.image();
                MirrorLink link = image.rows(MirrorLinks.TABLE).get(name);
                boolean settled = link != null && step(image, link) && SETTLED.contains(LinkStep.of(image, link));
                int pauseMs = link != null && settled ? Links.syncIntervalMs(link.getSpec()) : pollMs;
                pollMs = changed.tryAcquire(pauseMs, TimeUnit.MILLISECONDS)
                        ? SWITCH_POLL_MS
                        : Math.min(RETRY_MS, pollMs + SWITCH_POLL_MS);
            }
        } catch (InterruptedException e) {
            LOG.debug("Stopped coordinating mirror {}", name);
        } finally {
            // Closing the clients waits for their threads, which an interrupt would skip.
            Thread.interrupted();
            disconnect();
        }
    }

    /** Returns whether the step succeeded. */
    private boolean step(ClusterImage image, MirrorLink link) {
        LinkStep step = LinkStep.of(image, link);
        if (step == LinkStep.IDLE) {
            return true;
        }
        MirrorReport.Builder report = MirrorReport.newBuilder().setName(name);
        try {
            connect(link).run(step, link, report);
        } catch (RuntimeException failure) {
            if (stopped
                    || (failure instanceof LinkException refused
                            && refused.error() == ERROR_CODE_INVALID_UPDATE_VERSION)) {
                return false;
            }
            LOG.debug("Step {} of mirror {} failed", step, name, failure);
            located = false;
            if (step == LinkStep.WATCH) {
                // A fenced source may be gone permanently.
                return true;
            }
            String context =
                    switch (step) {
                        case FENCE -> "the source is not read-only yet: ";
                        case UNFENCE -> "the source is not writable again yet: ";
                        default -> "";
                    };
            report.setError(shorten(context + Objects.requireNonNullElse(failure.getMessage(), failure.toString())));
        }
        if (Links.isPromoting(target.image(), link)) {
            report.setWaitingFor("partitions that lack a leader or min.insync.replicas");
        }
        publish(link, report);
        if (SETTLED.contains(step)) {
            logConflicts(link);
        }
        return report.getError().isEmpty();
    }

    private void logConflicts(MirrorLink link) {
        List<PlanWarning> found = NameConflicts.of(target.image(), link);
        if (!found.equals(conflicts)) {
            found.forEach(warning -> LOG.warn("Mirror {}: {}", name, warning.getMessage()));
            conflicts = found;
        }
    }

    private void publish(MirrorLink link, MirrorReport.Builder report) {
        ClusterImage image = target.image();
        MirrorReport stored = image.rows(MirrorLinks.REPORTS).getOrDefault(name, MirrorReport.getDefaultInstance());
        // A failed step has not checked everything. The earlier findings still matter for a failover.
        List<MirrorProblem> found = report.getError().isEmpty() || report.getProblemsCount() > 0
                ? report.getProblemsList()
                : stored.getProblemsList();
        List<MirrorProblem> problems = found.stream()
                .limit(PROBLEMS_MAX)
                .map(each -> each.toBuilder()
                        .setSubject(shorten(each.getSubject()))
                        .setMessage(shorten(each.getMessage()))
                        .build())
                .toList();
        if (report.getOmissionsCount() == 0 && !report.getError().isEmpty()) {
            report.addAllOmissions(stored.getOmissionsList());
            if (stored.hasUnseen()) {
                report.setUnseen(stored.getUnseen());
            }
        }
        if (report.getAccessCopiedMs() == 0) {
            report.setAccessCopiedMs(stored.getAccessCopiedMs());
        }
        MirrorReport next = report.clearProblems().addAllProblems(problems).build();
        if (next.equals(stored) || !link.equals(image.rows(MirrorLinks.TABLE).get(name))) {
            return;
        }
        if (stored.getError().isEmpty() && !next.getError().isEmpty()) {
            LOG.warn("Mirror {}: {}", name, next.getError());
        }
        problems.stream()
                .filter(problem -> !stored.getProblemsList().contains(problem))
                .forEach(problem -> LOG.warn("Mirror {}: {}: {}", name, problem.getSubject(), problem.getMessage()));
        try {
            target.submit(Links.change(link).setReport(next));
        } catch (RuntimeException failure) {
            LOG.debug("Failed to store the report of mirror {}; the next step retries", name, failure);
        }
    }

    private static String shorten(String text) {
        return text.substring(0, Math.min(text.length(), MESSAGE_MAX_CHARS));
    }

    private LinkSession connect(MirrorLink link) {
        if (session != null && !session.serves(link)) {
            disconnect();
        }
        if (session != null && located) {
            return session;
        }
        SourceSearch search = SourceSearch.run(target, link);
        located = search.found();
        if (session == null || search.outdates(session.search())) {
            disconnect();
            session = new LinkSession(target, descriptions, link, search);
        }
        return session;
    }

    private void disconnect() {
        LinkSession open = session;
        session = null;
        if (open != null) {
            open.close();
        }
    }
}
