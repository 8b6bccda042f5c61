// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.kafka.api.KafkaCall;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

/** Fetch with sessions (KIP-227), as plain fetches of each session's active partitions. Thread-safe. */
final class SessionFetchApi {
    private static final int TOPIC_ID_VERSION = 13;

    /** With a large {@code min_bytes}, partitions can wake one by one. After this many restarts a fetch reads them all. */
    private static final int RESTARTS_MAX = 3;

    private final FetchApi plain;
    private final DataPath path;
    private final Clock clock;

    SessionFetchApi(FetchApi plain, DataPath path, Clock clock) {
        this.plain = plain;
        this.path = path;
        this.clock = clock;
    }

    CompletableFuture<FetchResponseData> fetch(KafkaCall call, FetchRequestData request) {
        FetchSessions sessions = call.connectionState(FetchSessions.class, FetchSessions::new);
        int id = request.sessionId();
        // A session's watches follow the rack, so a reader of one replica gets none.
        if (request.sessionEpoch() == FetchMetadata.FINAL_EPOCH
                || (request.sessionEpoch() == FetchMetadata.INITIAL_EPOCH && FetchApi.inspects(request))) {
            sessions.remove(id);
            return plain.read(call, request).response();
        } else if (request.sessionEpoch() == FetchMetadata.INITIAL_EPOCH) {
            sessions.remove(id);
            return open(call, request, sessions);
        }
        FetchSession session = sessions.get(id);
        if (session == null) {
            return respond(Errors.FETCH_SESSION_ID_NOT_FOUND);
        }
        Errors error = session.advance(request.sessionEpoch(), call.version() >= TOPIC_ID_VERSION);
        if (error != Errors.NONE) {
            return respond(error);
        }
        boolean fits = session.update(request, path.image().get());
        if (!fits || session.isEmpty()) {
            sessions.remove(id);
            return respond(fits ? Errors.NONE : Errors.FETCH_SESSION_ID_NOT_FOUND);
        }
        return new SessionFetch(call, request, session, id).start();
    }

    private CompletableFuture<FetchResponseData> open(
            KafkaCall call, FetchRequestData request, FetchSessions sessions) {
        RequestContext caller = call.context();
        FetchSession session = new FetchSession(
                call.version() >= TOPIC_ID_VERSION,
                path.memory().open(),
                "fetch sessions of " + caller.peer(),
                plain.watcher(call));
        if (!session.update(request, path.image().get())) {
            session.close();
            return plain.read(call, request).response();
        }
        return new SessionFetch(call, request, session, sessions.add(session)).start();
    }

    private static CompletableFuture<FetchResponseData> respond(Errors error) {
        return CompletableFuture.completedFuture(new FetchResponseData().setErrorCode(error.code()));
    }

    /** One request. If a watched partition changes while it waits, it starts again with that partition. */
    private final class SessionFetch {
        private final KafkaCall call;
        private final FetchRequestData request;
        private final FetchSession session;
        private final int id;
        private final long deadlineMs;
        private final CompletableFuture<FetchResponseData> done = new CompletableFuture<>();
        private final AtomicBoolean wakePlanned = new AtomicBoolean();
        private FetchApi.@Nullable Reading current;
        private int restarts;

        SessionFetch(KafkaCall call, FetchRequestData request, FetchSession session, int id) {
            this.call = call;
            this.request = request;
            this.session = session;
            this.id = id;
            this.deadlineMs = clock.monotonicMs() + Math.min(FetchApi.WAIT_MAX_MS, request.maxWaitMs());
        }

        CompletableFuture<FetchResponseData> start() {
            session.onWake(this::wakeLater);
            session.activateWoken();
            read();
            return done;
        }

        private void read() {
            FetchApi.Reading reading = plain.read(
                    call,
                    new FetchRequestData()
                            .setMaxWaitMs((int) Math.max(0, deadlineMs - clock.monotonicMs()))
                            .setMinBytes(request.minBytes())
                            .setMaxBytes(request.maxBytes())
                            .setIsolationLevel(request.isolationLevel())
                            .setRackId(request.rackId())
                            .setTopics(session.activeTopics()));
            current = reading;
            Future<?> unused = reading.response()
                    .thenAcceptAsync(response -> finish(reading, response), call.responseExecutor())
                    .exceptionally(failure -> {
                        done.completeExceptionally(failure);
                        return null;
                    });
        }

        private void finish(FetchApi.Reading reading, FetchResponseData response) {
            if (reading.equals(current) && !call.hasEnded()) {
                current = null;
                session.onWake(() -> {});
                session.onResponse(response, request.sessionEpoch() != FetchMetadata.INITIAL_EPOCH);
                done.complete(response.setSessionId(id));
            }
        }

        /** Runs on a shard, which it must not fail. */
        private void wakeLater() {
            if (wakePlanned.compareAndSet(false, true)) {
                try {
                    call.executor().execute(this::wake);
                } catch (RejectedExecutionException stopping) {
                    done.cancel(false);
                }
            }
        }

        private void wake() {
            wakePlanned.set(false);
            FetchApi.Reading waiting = current;
            if (waiting == null || waiting.response().isDone() || call.hasEnded() || !session.activateWoken()) {
                return;
            }
            waiting.cancel().run();
            if (++restarts > RESTARTS_MAX) {
                session.activateAll();
            }
            try {
                read();
            } catch (RuntimeException failed) {
                done.completeExceptionally(failed);
            }
        }
    }
}
