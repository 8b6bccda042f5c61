// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import io.grpc.stub.StreamObserver;
import io.tidemark.client.admin.TierClient;
import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.request.AuditLog;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.transport.UnaryCalls;
import io.tidemark.metadata.command.TierCommands;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.DescribeTierRequest;
import io.tidemark.v1.DescribeTierResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.InitTierRequest;
import io.tidemark.v1.InitTierResponse;
import io.tidemark.v1.ListTierTopicsRequest;
import io.tidemark.v1.ListTierTopicsResponse;
import io.tidemark.v1.MountTierRequest;
import io.tidemark.v1.MountTierResponse;
import io.tidemark.v1.TakeOverTierRequest;
import io.tidemark.v1.TakeOverTierResponse;
import io.tidemark.v1.TierOffer;
import io.tidemark.v1.TierServiceGrpc;
import io.tidemark.v1.TopicState;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** The gRPC adapter of the operations on the store. It authorizes on the network thread, and contacts the store on its own. */
final class TierService extends TierServiceGrpc.TierServiceImplBase implements AutoCloseable {
    private static final int QUEUE_MAX = 32;

    private final BrokerContext broker;
    private final String url;
    private final @Nullable StoreConnection connection;

    /** One thread, so that two takeovers through this broker cannot claim the same objects, and only one block is in memory. */
    private final ThreadPoolExecutor thread =
            new ThreadPoolExecutor(0, 1, 1, TimeUnit.MINUTES, new ArrayBlockingQueue<>(QUEUE_MAX), task -> {
                Thread created = new Thread(task, "tidemark-tier-admin");
                created.setDaemon(true);
                return created;
            });

    private final OtherClusters others = new OtherClusters();

    private interface Operation<R> {
        R run(StoreConnection connected) throws TierException, InterruptedException;
    }

    TierService(BrokerContext broker, String url, @Nullable StoreConnection connection) {
        this.broker = broker;
        this.url = url;
        this.connection = connection;
    }

    static String withoutStore(BrokerContext broker) {
        return "broker " + broker.config().nodeId() + " has no remote.log.storage.url; set it on every broker";
    }

    @Override
    public void describeTier(DescribeTierRequest request, StreamObserver<DescribeTierResponse> observer) {
        UnaryCalls.later(request, observer, (context, same) -> {
            require(context, Permission.CLUSTER_DESCRIBE);
            return CompletableFuture.completedFuture(DescribeTierResponse.newBuilder()
                    .setUrl(url)
                    .setTierId(Tiers.id(broker.metadata().image()))
                    .build());
        });
    }

    @Override
    public void listTierTopics(ListTierTopicsRequest request, StreamObserver<ListTierTopicsResponse> observer) {
        ListTierTopicsResponse.Builder response = ListTierTopicsResponse.newBuilder();
        UnaryCalls.later(request, observer, (context, same) -> {
            require(context, Permission.CLUSTER_ALTER);
            return execute(
                    connected -> response.addAllTopics(new StoredTopics(connected.store()).list())
                            .build(),
                    (error, message) ->
                            response.setError(error).setErrorMessage(message).build());
        });
    }

    @Override
    public void mountTier(MountTierRequest request, StreamObserver<MountTierResponse> observer) {
        MountTierResponse.Builder response = MountTierResponse.newBuilder();
        UnaryCalls.later(request, observer, (context, same) -> {
            require(context, Permission.CLUSTER_ALTER);
            CompletableFuture<MountTierResponse> done = execute(
                    connected -> {
                        new Mounts(broker, connected.store()).mount(request);
                        return response.build();
                    },
                    (error, message) ->
                            response.setError(error).setErrorMessage(message).build());
            return audit().recording(context, request, done, MountTierResponse::getError);
        });
    }

    @Override
    public void takeOverTier(TakeOverTierRequest request, StreamObserver<TakeOverTierResponse> observer) {
        TakeOverTierResponse.Builder response = TakeOverTierResponse.newBuilder();
        UnaryCalls.later(request, observer, (context, same) -> {
            require(context, Permission.CLUSTER_ALTER);
            ControlLimits.check(request.getRangesCount(), TierClient.RANGES_MAX, "ranges");
            CompletableFuture<TakeOverTierResponse> done = execute(
                    connected -> response.addAllOffers(takeOver(connected.store(), request))
                            .build(),
                    (error, message) ->
                            response.setError(error).setErrorMessage(message).build());
            return request.getTopicId().isEmpty()
                    ? done
                    : audit().recording(context, request, done, TakeOverTierResponse::getError);
        });
    }

    private List<TierOffer> takeOver(MarkedStore store, TakeOverTierRequest request)
            throws TierException, InterruptedException {
        boolean adopts = !request.getTopicId().isEmpty();
        if (adopts) {
            TopicImage topic = Commands.topic(broker, request.getTopicId());
            // Checked before the old cluster loses its objects, although the controller checks it again.
            if (topic.state() != TopicState.TOPIC_STATE_RESTORING || !Tiers.isEnabled(topic)) {
                throw new Commands.Refused("topic " + topic.name() + " is not a tiered topic that is being restored");
            }
        }
        Takeover takeover = new Takeover(store, broker.metadata().image(), request, others);
        List<TierOffer> offers = takeover.offers();
        if (adopts && takeover.adoption().getPartitionsCount() > 0) {
            Commands.submit(broker, new TierCommands.Adopt(takeover.adoption()));
        }
        return offers;
    }

    @Override
    public void initTier(InitTierRequest request, StreamObserver<InitTierResponse> observer) {
        UnaryCalls.later(request, observer, (context, same) -> {
            require(context, Permission.CLUSTER_ALTER);
            CompletableFuture<InitTierResponse> done = execute(
                    connected -> {
                        if (!url.equals(request.getUrl())) {
                            throw new Commands.Refused(
                                    "broker " + broker.config().nodeId()
                                            + " has another remote.log.storage.url; give every broker the new one first");
                        }
                        return NewStore.init(broker, connected.objects(), request.getValidateOnly());
                    },
                    (error, message) -> InitTierResponse.newBuilder()
                            .setError(error)
                            .setErrorMessage(message)
                            .build());
            return request.getValidateOnly()
                    ? done
                    : audit().recording(context, request, done, InitTierResponse::getError);
        });
    }

    private <R> CompletableFuture<R> execute(Operation<R> operation, BiFunction<ErrorCode, String, R> failure) {
        try {
            return CompletableFuture.supplyAsync(() -> run(operation, failure), thread);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(
                    failure.apply(ErrorCode.ERROR_CODE_OVERLOADED, QUEUE_MAX + " requests are waiting for the store"));
        }
    }

    private <R> R run(Operation<R> operation, BiFunction<ErrorCode, String, R> failure) {
        if (connection == null) {
            return failure.apply(ErrorCode.ERROR_CODE_INVALID_CONFIG, withoutStore(broker));
        }
        try {
            return operation.run(connection);
        } catch (Commands.Refused e) {
            return failure.apply(e.error, String.valueOf(e.getMessage()));
        } catch (TierException e) {
            return failure.apply(
                    e.kind() == TierException.Kind.UNAVAILABLE
                            ? ErrorCode.ERROR_CODE_OFFSET_NOT_AVAILABLE
                            : ErrorCode.ERROR_CODE_CORRUPT_BATCH,
                    e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return failure.apply(ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT, "the broker is stopping");
        }
    }

    private void require(RequestContext context, Permission permission) {
        broker.admin().authorizer().require(context, permission, Authorizer.CLUSTER);
    }

    private AuditLog audit() {
        return broker.admin().authorizer().audit();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
