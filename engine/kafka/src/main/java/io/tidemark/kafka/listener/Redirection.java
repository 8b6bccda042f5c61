// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.kafka.api.ClientConnection;
import io.tidemark.kafka.api.KafkaApi;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.kafka.listener.Destinations.Site;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FormerIds;
import io.tidemark.metadata.image.SiteMoves;
import io.tidemark.metadata.image.TopicImage;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.ShareRequestMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Sends the producers and consumers of moved topics to the cluster that has taken over their writes. Their requests get the retriable
 * errors of a leader change, and the metadata that they then ask for has the other cluster's addresses. REBOOTSTRAP_REQUIRED would
 * only lead them back to their bootstrap servers, and franz-go ignores it by default. Thread-safe.
 */
final class Redirection {
    /** The first version of Produce with leader hints (KIP-951). */
    private static final int PRODUCE_HINTS_VERSION = 10;

    private static final int FETCH_HINTS_VERSION = 16;

    /** Nothing wakes a waiting fetch when a drain ends, and franz-go's would wait for five seconds. */
    private static final int DRAIN_POLL_MS = 100;

    private static final Set<ApiKeys> MEMBERSHIP =
            EnumSet.of(ApiKeys.JOIN_GROUP, ApiKeys.HEARTBEAT, ApiKeys.CONSUMER_GROUP_HEARTBEAT);

    private final Supplier<ClusterImage> images;
    private final Authorizer authorizer;
    private final RefusedClients refused = new RefusedClients();
    private final FormerIds formerIds = new FormerIds();
    private final AdminRedirection admins;

    Redirection(BrokerContext broker) {
        this.images = broker.dataPath().image();
        this.authorizer = broker.dataPath().authorizer();
        this.admins = new AdminRedirection(broker, refused);
    }

    /** The same APIs, with the redirect in front of those that concern topics and groups. */
    List<KafkaApi> wrap(List<KafkaApi> apis) {
        return apis.stream()
                .map(api -> switch (api.key()) {
                    case METADATA,
                            PRODUCE,
                            FETCH,
                            LIST_OFFSETS,
                            OFFSET_FOR_LEADER_EPOCH,
                            OFFSET_COMMIT,
                            OFFSET_FETCH,
                            JOIN_GROUP,
                            HEARTBEAT,
                            CONSUMER_GROUP_HEARTBEAT,
                            SHARE_GROUP_HEARTBEAT,
                            SHARE_FETCH,
                            FIND_COORDINATOR,
                            INIT_PRODUCER_ID ->
                        new KafkaApi(
                                api.key(),
                                api.minVersion(),
                                api.maxVersion(),
                                (call, request) -> handle(api, call, request));
                    default -> api;
                })
                .map(admins::around)
                .toList();
    }

    private CompletableFuture<? extends ApiMessage> handle(KafkaApi api, KafkaCall call, ApiMessage request) {
        ClusterImage image = images.get();
        if (api.key() == ApiKeys.FIND_COORDINATOR) {
            Arrivals.onFindCoordinator(call, image);
        } else if (MEMBERSHIP.contains(api.key())) {
            Follower.of(call).isMember = true;
        } else if (request instanceof ProduceRequestData produce && DrainWait.begins(call, produce, image)) {
            return DrainWait.await(call, produce, images).thenCompose(ended -> handle(api, call, request));
        } else if (request instanceof FetchRequestData fetch && SiteMoves.isDraining(image)) {
            fetch.setMaxWaitMs(Math.min(fetch.maxWaitMs(), DRAIN_POLL_MS));
        } else if (request instanceof ShareFetchRequestData fetch && SiteMoves.isDraining(image)) {
            fetch.setMaxWaitMs(Math.min(fetch.maxWaitMs(), DRAIN_POLL_MS));
        }
        if (!SiteMoves.hasAny(image) || SiteMoves.isPinned(call.context().clientId()) || AdminClients.isUnnamed(call)) {
            return pass(api, call, request, image);
        }
        return new Request(api, call, request, new Destinations(call, image, authorizer)).serve();
    }

    private CompletableFuture<? extends ApiMessage> pass(
            KafkaApi api, KafkaCall call, ApiMessage request, ClusterImage image) {
        Arrivals.onRequest(call, request, image);
        return request instanceof ConsumerGroupHeartbeatRequestData heartbeat
                        && ClientConnection.of(call).isFranzGo()
                ? FormerAssignments.heartbeat(api, call, heartbeat, image, formerIds.byFormerId(image))
                : api.handler().handle(call, request);
    }

    /** One request while a redirect is in force. */
    private final class Request {
        private final KafkaApi api;
        private final KafkaCall call;
        private final ApiMessage body;
        private final Destinations destinations;
        private final Follower client;
        private final ClientConnection library;

        Request(KafkaApi api, KafkaCall call, ApiMessage body, Destinations destinations) {
            this.api = api;
            this.call = call;
            this.body = body;
            this.destinations = destinations;
            this.client = Follower.of(call);
            this.library = ClientConnection.of(call);
        }

        CompletableFuture<? extends ApiMessage> serve() {
            if (body instanceof MetadataRequestData metadata) {
                return metadata(metadata);
            } else if (body instanceof ProduceRequestData produce) {
                return produce(produce);
            } else if (body instanceof FetchRequestData fetch) {
                return fetch(fetch);
            } else if (body instanceof ShareFetchRequestData fetch) {
                return shareFetch(fetch);
            } else if (body instanceof FindCoordinatorRequestData find) {
                return findCoordinator(find);
            } else if (body instanceof OffsetCommitRequestData commit) {
                return refuseOrPass(
                        destinations.of(commit.topics().stream()
                                .map(topic -> topic.name())
                                .toList()),
                        Errors.NOT_COORDINATOR);
            } else if (body instanceof InitProducerIdRequestData init) {
                return refuseOrPass(
                        init.transactionalId() == null ? null : destinations.ofAll(), Errors.NOT_COORDINATOR);
            } else if (body instanceof OffsetForLeaderEpochRequestData ends) {
                // This log would deny an epoch of the other cluster, and the consumer would reset its position.
                return refuseOrPass(
                        destinations.of(ends.topics().stream()
                                .map(topic -> topic.topic())
                                .toList()),
                        Errors.NOT_LEADER_OR_FOLLOWER);
            } else if (body instanceof ListOffsetsRequestData list) {
                return refuseOrPass(
                        destinations.of(list.topics().stream()
                                .map(topic -> topic.name())
                                .toList()),
                        Errors.NOT_LEADER_OR_FOLLOWER);
            } else if (body instanceof OffsetFetchRequestData fetch) {
                return fetchOffsets(fetch);
            }
            return api.key() == ApiKeys.JOIN_GROUP ? pass() : heartbeat();
        }

        /**
         * A consumer would take this position to the other cluster. A member does not, because it reads its offsets again when it joins
         * there, and one of another library than Java's learns of the redirect only by fetching.
         */
        private CompletableFuture<? extends ApiMessage> fetchOffsets(OffsetFetchRequestData request) {
            if (library.isFranzGo() || (client.isMember && !library.isJava())) {
                return pass();
            }
            Stream<String> topics = Stream.concat(
                    Stream.ofNullable(request.topics()).flatMap(List::stream).map(topic -> topic.name()),
                    request.groups().stream()
                            .flatMap(group -> Stream.ofNullable(group.topics()).flatMap(List::stream))
                            .map(topic -> topic.name()));
            Site site = destinations.of(topics.toList());
            if (site == null || library.isJava()) {
                return refuseOrPass(site, Errors.NOT_COORDINATOR);
            }
            // librdkafka gives up after that error, and refreshes its metadata only when it loses a connection.
            onRefusal();
            disconnect();
            return pass().thenApply(response -> RedirectResponses.withhold((OffsetFetchResponseData) response));
        }

        private CompletableFuture<? extends ApiMessage> pass() {
            return Redirection.this.pass(api, call, body, destinations.image());
        }

        private CompletableFuture<? extends ApiMessage> refuseOrPass(@Nullable Site site, Errors error) {
            if (site == null) {
                return pass();
            }
            onRefusal();
            throw error.exception(RedirectResponses.explain(site));
        }

        private void onRefusal() {
            client.wasRefused = true;
            refused.add(call.context(), System.nanoTime());
            disconnectJava();
        }

        private void disconnectJava() {
            if (library.isJava()) {
                disconnect();
            }
        }

        private void disconnect() {
            if (call instanceof Exchange exchange) {
                exchange.closeAfterResponse();
            }
        }

        /**
         * Only the broker that has refused a client redirects it. A client that keeps looking for a coordinator may have been refused
         * by another one, and refreshes its metadata on another connection once this one is gone.
         */
        private void onLookup() {
            long nowNanos = System.nanoTime();
            boolean isAdmin = AdminClients.follows(call);
            boolean wasRefused = refused.contains(call.context(), nowNanos);
            boolean isUnknownConsumer = library.isLibrdkafka() && client.namesMovedTopics && !wasRefused;
            if ((isAdmin || isUnknownConsumer) && client.keepsAsking(nowNanos) && !destinations.isResident()) {
                disconnect();
            }
            if (isAdmin && wasRefused) {
                throw Errors.COORDINATOR_NOT_AVAILABLE.exception("the client is moving to another cluster; retry");
            }
        }

        private CompletableFuture<? extends ApiMessage> metadata(MetadataRequestData request) {
            boolean namesTopics = request.topics() != null && !request.topics().isEmpty();
            // franz-go closes idle connections, so it usually opens one for this request.
            boolean wasRefused = (library.isFranzGo() && namesTopics)
                    ? refused.contains(call.context(), System.nanoTime())
                    : refused.contains(call.context(), client.openedNanos, System.nanoTime());
            Site site = namesTopics ? destinations.of(names(request)) : ofUnnamed(request, wasRefused);
            client.namesMovedTopics |= namesTopics && site != null;
            boolean redirects = site != null && (wasRefused || library.isJava());
            if (site == null && (namesTopics || destinations.isResident())) {
                return pass();
            } else if (redirects) {
                disconnectJava();
            }
            ClusterImage image = destinations.image();
            // An admin client would wait for this cluster's leader id, which the other one may lack.
            boolean hidesLeaders = redirects && namesTopics && AdminClients.follows(call);
            if (hidesLeaders) {
                refused.add(call.context(), System.nanoTime());
            }
            return pass().thenApply(response -> {
                MetadataResponseData metadata = (MetadataResponseData) response;
                RedirectResponses.hideEpochs(metadata, image, call.listener());
                if (hidesLeaders) {
                    RedirectResponses.hideLeaders(metadata);
                }
                return site != null && redirects ? RedirectResponses.redirect(metadata, site) : metadata;
            });
        }

        private List<String> names(MetadataRequestData request) {
            return request.topics().stream()
                    .map(topic -> {
                        TopicImage byId = destinations.image().topics().get(KafkaIds.fromKafka(topic.topicId()));
                        return byId == null ? topic.name() : byId.name();
                    })
                    .filter(Objects::nonNull)
                    .toList();
        }

        /**
         * For a request for all topics, as of a subscription to a pattern, or for none. Only its client's refusals tell where it
         * belongs. Clients other than Java's often share one client id, so another connection's refusal is not enough for them.
         */
        private @Nullable Site ofUnnamed(MetadataRequestData request, boolean wasRefused) {
            boolean listsAll = request.topics() == null;
            boolean sendsAdminAway =
                    !listsAll && AdminClients.follows(call) && refused.contains(call.context(), System.nanoTime());
            if (library.isJava() && !listsAll && !sendsAdminAway) {
                return null;
            }
            Site all = destinations.ofAll();
            boolean isKnown = sendsAdminAway || (listsAll && wasRefused && (library.isJava() || client.wasRefused));
            return all == null && isKnown ? destinations.of(SiteMoves.movedTopics(destinations.image())) : all;
        }

        /** The engine refuses the batches, or acknowledges a retry that the other cluster may lack. Either is repeated there. */
        private CompletableFuture<? extends ApiMessage> produce(ProduceRequestData request) {
            Site site = destinations.of(
                    request.topicData().stream().map(topic -> topic.name()).toList());
            if (site == null) {
                return pass();
            }
            onRefusal();
            boolean hints = takesHints(PRODUCE_HINTS_VERSION);
            return pass().thenApply(response -> {
                ProduceResponseData refusal = RedirectResponses.refuse((ProduceResponseData) response, site);
                return hints
                        ? RedirectResponses.hint(
                                refusal, destinations.image().brokers().keySet(), site)
                        : refusal;
            });
        }

        /** franz-go may wait five seconds for metadata, but follows a hint at once. A hint moves all its topics. */
        private boolean takesHints(int firstVersion) {
            return library.isFranzGo() && call.version() >= firstVersion && destinations.ofAll() != null;
        }

        private CompletableFuture<? extends ApiMessage> fetch(FetchRequestData request) {
            ClusterImage image = destinations.image();
            if (request.sessionEpoch() != FetchMetadata.INITIAL_EPOCH
                    && request.sessionEpoch() != FetchMetadata.FINAL_EPOCH) {
                // Only a full fetch names all of a session's topics.
                return destinations.isResident() || client.checkedFetchIndex == image.index()
                        ? pass()
                        : CompletableFuture.completedFuture(
                                new FetchResponseData().setErrorCode(Errors.FETCH_SESSION_ID_NOT_FOUND.code()));
            }
            Site site =
                    destinations.of(request.topics().stream().map(this::nameOf).toList());
            if (site == null) {
                client.checkedFetchIndex = image.index();
                return pass();
            }
            onRefusal();
            FetchResponseData refusal = RedirectResponses.refuse(request);
            return CompletableFuture.completedFuture(
                    takesHints(FETCH_HINTS_VERSION)
                            ? RedirectResponses.hint(refusal, image.brokers().keySet(), site)
                            : refusal);
        }

        private CompletableFuture<? extends ApiMessage> shareFetch(ShareFetchRequestData request) {
            Site site = destinations.of(request.topics().stream()
                    .map(topic -> nameOf(topic.topicId(), 0, 0))
                    .toList());
            long imageIndex = destinations.image().index();
            if (site == null && request.shareSessionEpoch() == ShareRequestMetadata.INITIAL_EPOCH) {
                client.checkedFetchIndex = imageIndex;
            } else if (site == null
                    && request.shareSessionEpoch() != ShareRequestMetadata.FINAL_EPOCH
                    && !destinations.isResident()
                    && client.checkedFetchIndex != imageIndex) {
                // Only a new session names all its topics. The old one would go on acquiring the records of the
                // standby.
                throw Errors.SHARE_SESSION_NOT_FOUND.exception();
            }
            // Of the errors of a whole request, only this one makes a share consumer refresh its metadata.
            return refuseOrPass(site, Errors.UNKNOWN_TOPIC_ID);
        }

        private String nameOf(FetchRequestData.FetchTopic wanted) {
            if (wanted.topicId().equals(Uuid.ZERO_UUID) || wanted.partitions().isEmpty()) {
                return wanted.topic();
            }
            FetchRequestData.FetchPartition first = wanted.partitions().get(0);
            return nameOf(wanted.topicId(), first.partition(), first.currentLeaderEpoch());
        }

        /** Empty if no topic has the id, or continues one that had it. */
        private String nameOf(Uuid topicId, int partition, int leaderEpoch) {
            UUID id = KafkaIds.fromKafka(topicId);
            TopicImage successor = formerIds.successor(destinations.image(), id, partition, leaderEpoch);
            TopicImage topic = successor == null ? destinations.image().topics().get(id) : successor;
            return topic == null ? "" : topic.name();
        }

        /** A transactional producer looks for its coordinator before it names a topic, so it follows only a whole cluster. */
        private CompletableFuture<? extends ApiMessage> findCoordinator(FindCoordinatorRequestData request) {
            Site site = request.keyType() == CoordinatorType.TRANSACTION.id() ? destinations.ofAll() : null;
            if (site == null) {
                onLookup();
                return pass();
            }
            disconnectJava();
            return pass().thenApply(
                            response -> RedirectResponses.redirect((FindCoordinatorResponseData) response, site));
        }

        /** The coordinator knows whether a group has moved. */
        private CompletableFuture<? extends ApiMessage> heartbeat() {
            return pass().thenApply(response -> {
                short error =
                        switch (api.key()) {
                            case HEARTBEAT -> ((HeartbeatResponseData) response).errorCode();
                            case SHARE_GROUP_HEARTBEAT -> ((ShareGroupHeartbeatResponseData) response).errorCode();
                            default -> ((ConsumerGroupHeartbeatResponseData) response).errorCode();
                        };
                if (error == Errors.NOT_COORDINATOR.code()) {
                    disconnectJava();
                }
                return response;
            });
        }
    }
}
