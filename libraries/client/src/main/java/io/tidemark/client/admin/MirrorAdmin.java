// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_ABORT;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILBACK;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_RESYNC;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;

import io.grpc.MethodDescriptor;
import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.metadata.AnyNodeCalls;
import io.tidemark.client.metadata.AnyNodeCalls.Answer;
import io.tidemark.client.metadata.AnyNodeCalls.Question;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.metadata.Pause;
import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.AlterTopicsRequest;
import io.tidemark.v1.AlterTopicsResponse;
import io.tidemark.v1.CreateMirrorRequest;
import io.tidemark.v1.DeleteMirrorRequest;
import io.tidemark.v1.DescribeMirrorRequest;
import io.tidemark.v1.ListMirrorsRequest;
import io.tidemark.v1.ListMirrorsResponse;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorPlan;
import io.tidemark.v1.MirrorReport;
import io.tidemark.v1.MirrorResponse;
import io.tidemark.v1.MirrorServiceGrpc;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.MirrorSplit;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.ReverseMirrorRequest;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.v1.SwitchMirrorResponse;
import io.tidemark.v1.TopicStateServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * Manages the links that copy topics into a cluster; see {@link Admin#mirrors}. Thread-safe. Failures are reported with
 * {@link TidemarkException}. The brokers carry out a switch, so it completes even if this client exits.
 */
public final class MirrorAdmin {
    private static final int POLL_MS = 25;

    /** A broker needs five seconds to find that the source is unreachable. */
    private static final int SOURCE_ATTEMPT_MS = 20_000;

    private final AnyNodeCalls calls;
    private final int timeoutMs;

    MirrorAdmin(AnyNodeCalls calls, int timeoutMs) {
        this.calls = calls;
        this.timeoutMs = timeoutMs;
    }

    /** Creates a link. Fails if the source is unreachable or is this cluster. Succeeds if an identical link exists. */
    public MirrorDescription create(MirrorSpec spec) {
        OlderClusters.refuse(calls, timeoutMs, "create mirror " + spec.getName());
        return call(
                "create mirror " + spec.getName(),
                MirrorServiceGrpc.getCreateMirrorMethod(),
                CreateMirrorRequest.newBuilder().setSpec(spec).build());
    }

    /** The links in order of name, without their partitions. */
    public List<MirrorDescription> list() {
        return calls.ask(
                        new Question<>(
                                "list mirrors",
                                MirrorServiceGrpc.getListMirrorsMethod(),
                                ListMirrorsRequest.getDefaultInstance(),
                                ListMirrorsResponse::getError),
                        timeoutMs)
                .value()
                .getMirrorsList();
    }

    /** A link with the state and recovery point of each partition. */
    public MirrorDescription describe(String name) {
        return call(
                "describe mirror " + name,
                MirrorServiceGrpc.getDescribeMirrorMethod(),
                DescribeMirrorRequest.newBuilder()
                        .setName(name)
                        .setKnowsAbort(true)
                        .build());
    }

    /** Stops copying records, topics and group offsets. */
    public MirrorDescription pause(String name) {
        return alter(
                AlterMirrorRequest.newBuilder().setName(name).setPaused(true).build());
    }

    /** Continues a paused link, and its paused topics. */
    public MirrorDescription resume(String name) {
        return alter(
                AlterMirrorRequest.newBuilder().setName(name).setPaused(false).build());
    }

    /** Limits the bytes per second that each broker copies for the link; 0 removes the limit. */
    public MirrorDescription throttle(String name, long bytesPerSecond) {
        return alter(AlterMirrorRequest.newBuilder()
                .setName(name)
                .setThrottleBytesPerS(bytesPerSecond)
                .build());
    }

    /** Changes the settings that are present in the request. */
    public MirrorDescription alter(AlterMirrorRequest request) {
        OlderClusters.refuse(calls, timeoutMs, "alter mirror " + request.getName());
        return call("alter mirror " + request.getName(), MirrorServiceGrpc.getAlterMirrorMethod(), request);
    }

    /** Moves topics to a new link with the same settings, which can be switched by itself. Describes the new link. */
    public MirrorDescription split(String name, String newName, List<String> topics) {
        return alter(AlterMirrorRequest.newBuilder()
                .setName(name)
                .setSplit(MirrorSplit.newBuilder().setName(newName).addAllTopics(topics))
                .build());
    }

    /** Deletes a link. Its mirror topics become read-only; a new link of the same name and source continues them. */
    public void delete(String name) {
        String what = "delete mirror " + name;
        Answer<MirrorResponse> answer = calls.ask(
                new Question<>(
                        what,
                        MirrorServiceGrpc.getDeleteMirrorMethod(),
                        DeleteMirrorRequest.newBuilder().setName(name).build(),
                        MirrorResponse::getError),
                timeoutMs);
        if (!answer.isRepetition() || find(name).isPresent()) {
            AdminErrors.check(what, answer.value().getError(), answer.value().getErrorMessage());
        }
    }

    /** Returns what a switch with default options would do, and changes nothing. */
    public MirrorPlan plan(String name, MirrorSwitch kind) {
        return submit(
                SwitchMirrorRequest.newBuilder().setName(name).setKind(kind).build());
    }

    /** Returns the plan of a switch, and starts it if the request sets {@code execute}. Repeating a started switch is safe. */
    public MirrorPlan submit(SwitchMirrorRequest request) {
        return submit(request, question -> ask(question, request.getKind() != MIRROR_SWITCH_FAILOVER));
    }

    /** Like {@link #submit(SwitchMirrorRequest)}, but a broker that responds to other requests gets up to this long for the plan. */
    public MirrorPlan submit(SwitchMirrorRequest request, Duration timeout) {
        list();
        long planMs = Math.max(timeoutMs, timeout.toMillis());
        return submit(request, question -> calls.ask(question, planMs, Math.max(SOURCE_ATTEMPT_MS, planMs / 3))
                .value());
    }

    private static MirrorPlan submit(
            SwitchMirrorRequest request,
            Function<Question<SwitchMirrorRequest, SwitchMirrorResponse>, SwitchMirrorResponse> call) {
        String what = request.getKind().name().replace("MIRROR_SWITCH_", "").toLowerCase(Locale.ROOT) + " of mirror "
                + request.getName();
        SwitchMirrorResponse response = call.apply(new Question<>(
                what, MirrorServiceGrpc.getSwitchMirrorMethod(), request, SwitchMirrorResponse::getError));
        AdminErrors.check(what, response.getError(), response.getErrorMessage());
        return response.getPlan();
    }

    /**
     * Waits until no switch of the link is in progress, and describes it.
     *
     * @throws TidemarkException on timeout, naming what the switch waits for; the brokers continue it
     */
    public MirrorDescription awaitSwitch(String name, Duration timeout) {
        long deadlineMs = MonotonicClock.nowMs() + timeout.toMillis();
        Pause pause = new Pause("wait for mirror " + name);
        while (true) {
            MirrorDescription mirror = find(name).orElseGet(() -> describe(name));
            if (!isSwitching(mirror.getLink())) {
                // The responding broker may not have seen the switch begin. This empty change waits until it is up to
                // date.
                ask(
                        new Question<>(
                                "wait for mirror " + name,
                                TopicStateServiceGrpc.getAlterTopicsMethod(),
                                AlterTopicsRequest.getDefaultInstance(),
                                AlterTopicsResponse::getError),
                        false);
                mirror = describe(name);
            }
            if (!isSwitching(mirror.getLink())) {
                return mirror;
            }
            if (MonotonicClock.nowMs() >= deadlineMs) {
                MirrorReport report = mirror.getReport();
                String cause =
                        report.getWaitingFor().isEmpty() ? report.getError() : "waiting for " + report.getWaitingFor();
                throw new TidemarkException(
                        ERROR_CODE_REQUEST_TIMED_OUT,
                        "the switch of mirror " + name + " is not complete after " + timeout.toMillis()
                                + " ms and continues in the background" + (cause.isEmpty() ? "" : ": " + cause)
                                + (mirror.getLink().getPhase() == MirrorPhase.MIRROR_PHASE_DRAINING
                                        ? ". To end it, run `tidemark mirror abort " + name + " --yes`"
                                        : ""),
                        Outcome.UNKNOWN);
            }
            pause.between(POLL_MS, deadlineMs);
        }
    }

    /** Like {@link #awaitSwitch(String, Duration)}, but fails if the switch was aborted, or superseded by a failover. */
    public MirrorDescription awaitSwitch(String name, MirrorSwitch kind, Duration timeout) {
        MirrorDescription mirror = awaitSwitch(name, timeout);
        requireNotSuperseded(name, kind, mirror.getLink().getPhase());
        if (kind == MIRROR_SWITCH_SWITCHOVER && mirror.getLink().getAborted()) {
            throw new TidemarkException(
                    ERROR_CODE_INVALID_REQUEST,
                    "the switchover of mirror " + name + " was aborted; writes stay on the source",
                    Outcome.NOT_WRITTEN);
        }
        if (kind == MIRROR_SWITCH_ABORT && mirror.getLink().getPhase() != MirrorPhase.MIRROR_PHASE_MIRRORING) {
            throw new TidemarkException(
                    ERROR_CODE_INVALID_REQUEST,
                    "another switch of mirror " + name + " followed the abort; check `tidemark mirror describe " + name
                            + "`",
                    Outcome.UNKNOWN);
        }
        return mirror;
    }

    static void requireNotSuperseded(String name, MirrorSwitch kind, MirrorPhase phase) {
        boolean superseded =
                switch (phase) {
                    case MIRROR_PHASE_FAILED_OVER -> kind == MIRROR_SWITCH_SWITCHOVER || kind == MIRROR_SWITCH_FAILBACK;
                    case MIRROR_PHASE_FAILED_BACK -> kind == MIRROR_SWITCH_SWITCHOVER;
                    default -> false;
                };
        if (superseded) {
            throw new TidemarkException(
                    ERROR_CODE_INVALID_REQUEST,
                    "a failover of mirror " + name
                            + " superseded this switch, so some records may exist only on the old source;"
                            + " check `tidemark mirror describe " + name + "`",
                    Outcome.UNKNOWN);
        }
    }

    /** Moves writes to this cluster without loss, reverses the link, and waits for both. */
    public MirrorDescription switchover(String name) {
        return run(name, MIRROR_SWITCH_SWITCHOVER);
    }

    /** Ends a switchover that is still draining, and waits until the source is writable again. */
    public MirrorDescription abort(String name) {
        return run(name, MIRROR_SWITCH_ABORT);
    }

    /** Makes the mirror topics writable without the source, and waits for that. Unmirrored records stay on the source. */
    public MirrorDescription failover(String name) {
        return run(name, MIRROR_SWITCH_FAILOVER);
    }

    /**
     * After a failover, makes the old source a mirror of this cluster. Its old topics are kept under new names. A
     * switchover on the old source then moves writes back.
     */
    public MirrorDescription failback(String name) {
        return run(name, MIRROR_SWITCH_FAILBACK);
    }

    /** Renames the mirror topics that have stopped, so that the link copies them again from the start. */
    public MirrorDescription resync(String name) {
        return run(name, MIRROR_SWITCH_RESYNC);
    }

    /** Makes this cluster the target of a link. Brokers of the other cluster call this during a switch. */
    public MirrorDescription reverse(ReverseMirrorRequest request) {
        return call(
                "reverse mirror " + request.getLink().getSpec().getName(),
                MirrorServiceGrpc.getReverseMirrorMethod(),
                request);
    }

    private MirrorDescription run(String name, MirrorSwitch kind) {
        submit(SwitchMirrorRequest.newBuilder()
                .setName(name)
                .setKind(kind)
                .setExecute(true)
                .build());
        return awaitSwitch(name, kind, Duration.ofMillis(timeoutMs));
    }

    private Optional<MirrorDescription> find(String name) {
        return list().stream()
                .filter(mirror -> mirror.getLink().getSpec().getName().equals(name))
                .findFirst();
    }

    private static boolean isSwitching(MirrorLink link) {
        return switch (link.getPhase()) {
            case MIRROR_PHASE_MIRRORING -> link.getSourceFenced();
            case MIRROR_PHASE_DRAINING,
                    MIRROR_PHASE_SWITCHING_OVER,
                    MIRROR_PHASE_FAILING_OVER,
                    MIRROR_PHASE_FAILING_BACK -> true;
            default -> false;
        };
    }

    private <Q> MirrorDescription call(String what, MethodDescriptor<Q, MirrorResponse> method, Q request) {
        MirrorResponse response = ask(
                new Question<>(what, method, request, MirrorResponse::getError),
                request instanceof CreateMirrorRequest || request instanceof AlterMirrorRequest);
        AdminErrors.check(what, response.getError(), response.getErrorMessage());
        return response.getMirror();
    }

    private <Q, R> R ask(Question<Q, R> question, boolean contactsSource) {
        return (contactsSource ? calls.ask(question, timeoutMs, SOURCE_ATTEMPT_MS) : calls.ask(question, timeoutMs))
                .value();
    }
}
