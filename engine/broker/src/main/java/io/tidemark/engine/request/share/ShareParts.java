// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import io.tidemark.engine.group.share.ShareSettings;
import io.tidemark.engine.memory.Account;
import io.tidemark.engine.request.ClientQuotas;
import io.tidemark.engine.request.DataPath;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.ProduceRequests;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.Responder;
import io.tidemark.engine.request.ShareRefusals;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.TopicSettings;
import io.tidemark.engine.runtime.coordinator.CoordinatorThread;
import io.tidemark.engine.runtime.coordinator.GroupHost;
import io.tidemark.engine.runtime.coordinator.TransactionPeers;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.security.FairShare;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a broker's share groups work with.
 *
 * @param peers carries calls to the {@link ShareRequests#serve} of other brokers
 * @param barrier finds out how far the metadata has to reach to be current
 * @param memory the account of {@code Budget.SHARE}
 */
public record ShareParts(
        ShareNodeSettings settings,
        int brokerId,
        CoordinatorThread thread,
        Clock clock,
        DataPath path,
        GroupHost groups,
        ProduceRequests produce,
        TopicSettings topics,
        TransactionPeers peers,
        MetadataBarrier barrier,
        TopicCreation creation,
        Account memory) {

    private static final String LIMIT = "memory for share groups";

    /** Creates missing dead-letter topics. */
    public interface TopicCreation {
        /** Starts the creation if it can. Returns why the topic is still missing; the caller asks again later. */
        String request(RequestContext author, String name, Map<String, String> configs);
    }

    ClusterImage image() {
        return path.image().get();
    }

    long nowMs() {
        return clock.monotonicMs();
    }

    ShareSettings settingsOf(String groupId) {
        return settings.groups().apply(image(), groupId);
    }

    /** Runs a caller's work on the share thread, and counts it towards the caller's request time. Returns false once that has stopped. */
    boolean executeFor(RequestContext caller, Runnable work) {
        return thread.execute(path.quotas().requests().limits(caller) ? () -> timed(caller, work) : work);
    }

    private void timed(RequestContext caller, Runnable work) {
        long startNanos = System.nanoTime();
        work.run();
        path.quotas().requests().charge(caller, System.nanoTime() - startNanos);
    }

    /** Reads that no quota counts. A share fetch may read more than it acquires, and is charged for what it delivers. */
    FetchRequests unmeteredReads() {
        return FetchRequests.ofBroker(new DataPath(
                path.directory(),
                path.image(),
                path.authorizer(),
                path.memory(),
                path.metrics(),
                path.decoding(),
                ClientQuotas.none()));
    }

    /** Counts memory for a user, or returns why there is none. */
    @Nullable
    String charge(String user, long bytes) {
        String shortage = shortage(user, bytes);
        if (shortage == null) {
            memory.add(user, bytes);
        }
        return shortage;
    }

    /** Why a user's memory may not grow by so much; null if it may. */
    @Nullable
    String shortage(String user, long bytes) {
        if (bytes <= 0 || memory.admits(user, bytes)) {
            return null;
        } else if (memory.admits(FairShare.EXEMPT, bytes)) {
            path.authorizer().refusals().add(LIMIT, user);
            return ShareRefusals.message(user, LIMIT) + "; stop some of its share consumers or raise the broker's heap";
        }
        return "the broker's " + LIMIT + " is full; stop some share consumers or raise its heap";
    }

    /** A responder that passes a response or a refusal on. */
    static <T> Responder<T> responder(Consumer<T> respond, Consumer<Refusal> fail) {
        return new Responder<>() {
            @Override
            public void respond(T response) {
                respond.accept(response);
            }

            @Override
            public void fail(String reason, Refusal refusal) {
                fail.accept(refusal);
            }
        };
    }
}
