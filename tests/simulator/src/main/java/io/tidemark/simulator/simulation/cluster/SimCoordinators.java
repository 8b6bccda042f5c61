// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.engine.group.ClassicSettings;
import io.tidemark.engine.group.CommittedOffset;
import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.GroupSettings;
import io.tidemark.engine.group.KafkaGroupRequest;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.PartitionTransactions;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.group.GroupRequests;
import io.tidemark.engine.request.group.TransactionalCommits;
import io.tidemark.engine.request.share.ShareRequests;
import io.tidemark.engine.request.transaction.TransactionRequests;
import io.tidemark.engine.runtime.PartitionDirectory;
import io.tidemark.engine.runtime.ProducerIds;
import io.tidemark.engine.runtime.coordinator.GroupHost;
import io.tidemark.engine.runtime.coordinator.TransactionHost;
import io.tidemark.engine.transaction.TransactionSettings;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ProducerEpoch;
import io.tidemark.v1.ShareHeartbeatRequest;
import io.tidemark.v1.ShareHeartbeatResponse;
import io.tidemark.v1.TransactionCall;
import io.tidemark.v1.TransactionResult;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The production group and transaction coordinators of one broker process, with their request layer. */
public final class SimCoordinators {
    private static final int BATCH_MAX_BYTES = 1 << 20;
    private static final long WEEK_MS = Duration.ofDays(7).toMillis();
    /** Far shorter than the default, so that the search for orphans races with ordinary transactions. */
    private static final long ORPHAN_CHECK_MS = 700;

    private final SimBroker broker;
    private final GroupHost groupHost;
    private final TransactionHost transactionHost;
    private final GroupRequests groups;
    private final TransactionRequests transactions;
    private final SimNetwork network;
    private @Nullable ShareRequests shares;
    private @Nullable SimTransactionPeers sharePeers;
    private int unanswered;

    SimCoordinators(SimBroker broker, SimNetwork network, PartitionDirectory directory) {
        this.broker = broker;
        this.network = network;
        Prng prng = broker.machine().prng();
        SimClock clock = broker.machine().clock();
        GroupSettings settings =
                new GroupSettings(10_000, 1_000, WEEK_MS, 100, BATCH_MAX_BYTES, ClassicSettings.DEFAULTS);
        groupHost = new GroupHost(
                new GroupHost.Settings(settings, 1, 3, 2),
                broker.node(),
                broker.metadata(),
                directory,
                new SimThread(broker, () -> prng.between(20, 1_000)),
                clock);
        transactionHost = new TransactionHost(
                new TransactionHost.Settings(
                        new TransactionSettings(60_000, WEEK_MS, BATCH_MAX_BYTES), 1, 3, 2, ORPHAN_CHECK_MS, 16L << 20),
                new TransactionHost.Parts(
                        broker.node(),
                        broker.metadata(),
                        directory,
                        new PartitionTransactions(directory),
                        groupHost,
                        new ProducerIds(broker.metadata()),
                        new SimTransactionPeers(broker, network),
                        new SimThread(broker, () -> prng.between(20, 1_000)),
                        clock));
        directory.useGrants(transactionHost.calls());
        groups = new GroupRequests(
                groupHost, settings, broker::image, clock, Authorizer.ALLOW_ALL, transactionHost.calls()::grant);
        transactions = new TransactionRequests(transactionHost, broker::image, clock, Authorizer.ALLOW_ALL);
    }

    void start() {
        groupHost.start();
        transactionHost.start();
    }

    void stop() throws InterruptedException {
        if (shares != null) {
            shares.stop();
        }
        transactionHost.stop();
        groupHost.stop();
    }

    /** Serves a call of another broker. */
    void serve(TransactionCall call, Consumer<TransactionResult> done) {
        if (ShareRequests.serves(call)) {
            shares().serve(call, done);
        } else {
            transactionHost.serve(call, done);
        }
    }

    /** Started on first use, so that the other runs have no events of it. */
    public ShareRequests shares() {
        if (shares == null) {
            sharePeers = new SimTransactionPeers(broker, network);
            shares = SimShares.start(broker, groupHost, sharePeers);
            groups.provide(ShareRequests.class, shares);
        }
        return shares;
    }

    /** Whether the simulator is holding back a coordinator's response about this share group's state in a partition. */
    public boolean delaysShareState(String groupId, PartitionKey key) {
        return sharePeers != null && sharePeers.delaysShareState(groupId, key);
    }

    public CompletionStage<ShareHeartbeatResponse> shareHeartbeat(
            RequestContext context, ShareHeartbeatRequest request) {
        var unused = shares();
        return groups.shareHeartbeat(context, request);
    }

    public GroupRequests groups() {
        return groups;
    }

    public TransactionRequests transactions() {
        return transactions;
    }

    /** The requests of transactional clients that this process has received and not responded to. */
    public int unanswered() {
        return unanswered;
    }

    public void countUnanswered(int change) {
        unanswered += change;
    }

    /** Passes on an operation's response. An exception, which a future would hide, ends the run. */
    public <R> void reply(CompletionStage<R> response, Consumer<R> respond) {
        var unused = response.thenAccept(respond).exceptionally(failure -> {
            broker.world().violated("contract", "a valid request failed as a whole: " + failure);
            return null;
        });
    }

    /** Commits one offset under the rules of version 1, as the Kafka listener does. Only the error is returned. */
    public CompletionStage<ErrorCode> commitAddedOffset(
            RequestContext context, String id, ProducerEpoch producer, PartitionKey key, long offset) {
        SortedMap<PartitionKey, CommittedOffset> offsets = new TreeMap<>();
        offsets.put(
                key,
                new CommittedOffset(offset, -1, "", broker.machine().clock().wallMs()));
        return groups.transactional()
                .commit(
                        context,
                        new TransactionalCommits.Sender(id, producer, true),
                        id,
                        new KafkaGroupRequest.Identity("", "", -1),
                        offsets)
                .thenApply(outcome -> {
                    Refusal refusal = outcome.refusal();
                    if (refusal != null) {
                        return refusal.error();
                    }
                    return outcome.reply() instanceof GroupReply.Failed
                            ? ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE
                            : ErrorCode.ERROR_CODE_UNSPECIFIED;
                });
    }
}
