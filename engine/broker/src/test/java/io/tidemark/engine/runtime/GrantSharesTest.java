// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.group.ClassicSettings;
import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.GroupSettings;
import io.tidemark.engine.group.KafkaGroupRequest.Identity;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.group.GroupRequests;
import io.tidemark.engine.request.group.TransactionalCommits;
import io.tidemark.engine.runtime.coordinator.GroupHost;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.engine.runtime.coordinator.PendingRequests;
import io.tidemark.engine.runtime.coordinator.TransactionHost;
import io.tidemark.engine.transaction.Results;
import io.tidemark.engine.transaction.TransactionRequest;
import io.tidemark.engine.transaction.TransactionSettings;
import io.tidemark.security.FairShare;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.TransactionCall;
import io.tidemark.v1.TransactionGrant;
import io.tidemark.v1.TransactionResult;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@SuppressWarnings("NullAway") // Hosts that are never started need no partitions or peers.
class GrantSharesTest {
    private final RecordingMetadata metadata = new RecordingMetadata();

    private static void assertOneUserLeavesRoom(Predicate<String> isAdmitted) {
        assertThat(IntStream.range(0, PendingRequests.REQUESTS_MAX)
                        .takeWhile(number -> isAdmitted.test("greedy"))
                        .count())
                .isBetween(PendingRequests.REQUESTS_MAX / 2L, PendingRequests.REQUESTS_MAX - 1L);
        assertThat(isAdmitted.test("tenant")).isTrue();
    }

    @Test
    void offsetsThatWaitForAGrantCountTowardsTheirUsersShare() {
        GroupSettings settings = new GroupSettings(3_000, 500, 1_000_000, 100, 1 << 20, ClassicSettings.DEFAULTS);
        GroupHost host = new GroupHost(
                new GroupHost.Settings(settings, 1, 3, OffsetsTopic.MIN_INSYNC_REPLICAS),
                1,
                metadata,
                null,
                null,
                null);
        List<String> users = new ArrayList<>();
        List<Consumer<TransactionResult>> waiting = new ArrayList<>();
        TransactionalCommits commits = new GroupRequests(
                        host, settings, metadata::image, Clock.system(), Authorizer.ALLOW_ALL, (grant, done) -> {
                            users.add(grant.getUser());
                            waiting.add(done);
                        })
                .transactional();

        assertOneUserLeavesRoom(user -> !commit(commits, user).isDone());

        assertThat(users).containsOnly("greedy", "tenant");
        assertThat(commit(commits, "greedy").getNow(null).reply()).isInstanceOf(GroupReply.Failed.class);
        waiting.forEach(done -> done.accept(Results.LOADING));
        assertThat(commit(commits, "greedy")).isNotDone();
    }

    private static CompletableFuture<TransactionalCommits.Outcome> commit(TransactionalCommits commits, String user) {
        return commits.commit(
                        new RequestContext(Principal.user(user), "kafka", "peer", ""),
                        new TransactionalCommits.Sender("id", ProducerEpoch.getDefaultInstance(), false),
                        "group",
                        new Identity("", "", -1),
                        new TreeMap<>())
                .toCompletableFuture();
    }

    /** Its thread never starts, so all requests stay pending. */
    private TransactionHost stalledHost() {
        ScheduledThreadPoolExecutor stalled = new ScheduledThreadPoolExecutor(1, task -> null);
        return new TransactionHost(
                new TransactionHost.Settings(new TransactionSettings(1, 1, 1 << 20), 1, 1, 1, 1, 1 << 30),
                new TransactionHost.Parts(1, metadata, null, null, null, null, null, stalled, Clock.system()));
    }

    @Test
    void otherPendingRequestsDoNotKeepATransactionFromEnding() {
        TransactionHost host = stalledHost();
        ProducerEpoch producer = ProducerEpoch.getDefaultInstance();
        List<TransactionResult> results = new ArrayList<>();
        for (int request = 0; request <= PendingRequests.REQUESTS_MAX; request++) {
            host.request(FairShare.EXEMPT, new TransactionRequest.Add("id", producer, List.of(), ""), results::add);
        }
        assertThat(results).containsExactly(TransactionHost.TOO_MANY_PENDING);

        host.request("tenant", new TransactionRequest.End("id", producer, true, null, false), results::add);
        host.request(FairShare.EXEMPT, new TransactionRequest.Abort("id", null), results::add);

        assertThat(results).hasSize(1);
    }

    @Test
    void aGrantCountsTowardsItsUsersShareAtTheCoordinator() {
        TransactionHost host = stalledHost();

        assertOneUserLeavesRoom(user -> {
            CompletableFuture<TransactionResult> result = new CompletableFuture<>();
            TransactionGrant.Builder grant =
                    TransactionGrant.newBuilder().setTransactionalId("id").setUser(user);
            host.serve(TransactionCall.newBuilder().setGrant(grant).build(), result::complete);
            return !result.isDone();
        });
    }
}
