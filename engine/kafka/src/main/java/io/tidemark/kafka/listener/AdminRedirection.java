// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.group.Group;
import io.tidemark.engine.group.GroupError;
import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.group.KafkaGroupRequests;
import io.tidemark.kafka.api.ClientConnection;
import io.tidemark.kafka.api.Entries;
import io.tidemark.kafka.api.KafkaApi;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.listener.Subjects.Entry;
import io.tidemark.kafka.listener.Subjects.Kind;
import io.tidemark.kafka.listener.Subjects.Subject;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.SiteMoves;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.MirrorRedirect;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps admin clients from reading or changing the old source's copy of a moved topic or group. One that {@link AdminClients#follows}
 * is made to refresh its brokers, which {@link Redirection} replaces, and to repeat the request. Every other client gets a permanent
 * error for the moved entries. Without a redirect, only the offsets are withheld, and only from a client that would follow. Thread-safe.
 */
final class AdminRedirection {
    private static final Logger LOG = LoggerFactory.getLogger(AdminRedirection.class);
    private static final long LOG_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int CONCURRENT_GROUPS = 64;

    /** So that a response cannot be much larger than its request. */
    private static final int MESSAGES_MAX = 100;

    /** The first version of ListOffsets with leader epochs. */
    private static final int EPOCHS_VERSION = 4;

    private final Supplier<ClusterImage> images;
    private final Authorizer authorizer;
    private final KafkaGroupRequests groups;
    private final RefusedClients refused;
    private final AtomicLong nextLogNanos = new AtomicLong(System.nanoTime());

    AdminRedirection(BrokerContext broker, RefusedClients refused) {
        this.images = broker.dataPath().image();
        this.authorizer = broker.dataPath().authorizer();
        this.groups = broker.groups().kafka();
        this.refused = refused;
    }

    /** The same API, with the check in front of it if its result can be stale. */
    KafkaApi around(KafkaApi api) {
        RequestSubjects.Reader reader = RequestSubjects.of(api.key());
        if (reader == null) {
            return api;
        }
        return new KafkaApi(api.key(), api.minVersion(), api.maxVersion(), (call, body) -> {
            ClusterImage image = images.get();
            boolean redirects = SiteMoves.hasAny(image);
            if (SiteMoves.isPinned(call.context().clientId()) || !(redirects || needsLiveOffsets(api, call))) {
                return api.handler().handle(call, body);
            }
            Subjects subjects = reader.read(body, call.version(), image);
            return redirects || subjects.all().anyMatch(subject -> isSuperseded(image, subject))
                    ? new Request(api, call, body, subjects, image).serve()
                    : api.handler().handle(call, body);
        });
    }

    /** An application compares these offsets with those of its consumers, which may have moved without it. */
    private static boolean needsLiveOffsets(KafkaApi api, KafkaCall call) {
        return (api.key() == ApiKeys.LIST_OFFSETS || api.key() == ApiKeys.OFFSET_FETCH) && AdminClients.follows(call);
    }

    private static boolean isSuperseded(ClusterImage image, Subject subject) {
        TopicImage topic = subject.kind() == Kind.TOPIC ? image.topic(subject.name()) : null;
        return topic != null && SiteMoves.isSuperseded(image, topic);
    }

    /** A group's topics, unless this broker cannot say. */
    private record GroupTopics(List<String> names, boolean isKnown) {}

    /** One request that may concern an outdated copy. Only for the connection's thread. */
    private final class Request {
        private final KafkaApi api;
        private final KafkaCall call;
        private final ApiMessage body;
        private final Subjects subjects;
        private final ClusterImage image;
        private final Destinations destinations;
        private final @Nullable MirrorRedirect ofCluster;
        private Map<String, GroupTopics> groupTopics = Map.of();

        Request(KafkaApi api, KafkaCall call, ApiMessage body, Subjects subjects, ClusterImage image) {
            this.api = api;
            this.call = call;
            this.body = body;
            this.subjects = subjects;
            this.image = image;
            this.destinations = new Destinations(call, image, authorizer);
            boolean needsCluster =
                    subjects.all().anyMatch(each -> each.kind() == Kind.GROUP || each.kind() == Kind.CLUSTER);
            this.ofCluster = needsCluster ? SiteMoves.destinationOfAll(image) : null;
        }

        CompletableFuture<? extends ApiMessage> serve() {
            if (!AdminClients.isUnnamed(call) && isOfApplication()) {
                return api.handler().handle(call, body);
            }
            List<String> ids = subjects.all()
                    .filter(each -> each.kind() == Kind.GROUP && isPermitted(each))
                    .map(Subject::name)
                    .filter(id -> id.length() <= ControlLimits.NAME_MAX_CHARS)
                    .toList();
            if (ids.isEmpty()) {
                return decide();
            }
            return Entries.run(call, call.executor(), CONCURRENT_GROUPS, ids, this::topicsOf)
                    .thenComposeAsync(
                            found -> {
                                groupTopics = found;
                                return decide();
                            },
                            call.executor());
        }

        /** Whether a producer or consumer may have sent it. {@link Redirection} sends those away with errors that they retry. */
        private boolean isOfApplication() {
            ClientConnection library = ClientConnection.of(call);
            if (AdminClients.follows(call) && retriedError() != null && site() != null) {
                return false;
            } else if (body instanceof ListOffsetsRequestData list) {
                boolean sendsEpochs = call.version() >= EPOCHS_VERSION
                        && (library.isJava() || library.isLibrdkafka() || library.isFranzGo());
                return !sendsEpochs
                        || list.topics().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .anyMatch(partition -> partition.currentLeaderEpoch() >= 0);
            } else if (body instanceof OffsetFetchRequestData fetch) {
                return subjects.all().allMatch(each -> each.kind() == Kind.TOPIC)
                        && (Follower.of(call).isMember
                                || library.isFranzGo()
                                || (fetch.requireStable() && (!library.isJava() || site() != null)));
            } else if (body instanceof OffsetCommitRequestData commit) {
                return commit.generationIdOrMemberEpoch() >= 0 || site() != null;
            }
            return body instanceof InitProducerIdRequestData;
        }

        private CompletableFuture<GroupTopics> topicsOf(String groupId) {
            return groups.describe(call.context(), groupId)
                    .toCompletableFuture()
                    .thenApply(reply -> {
                        if (reply instanceof GroupReply.Described described) {
                            return new GroupTopics(namesIn(described.groups().get(0)), true);
                        }
                        return new GroupTopics(
                                List.of(),
                                reply instanceof GroupReply.Failed failed
                                        && failed.error() == GroupError.GROUP_NOT_FOUND);
                    });
        }

        private List<String> namesIn(Group group) {
            return group.offsets().keySet().stream()
                    .map(key -> key.topicId())
                    .distinct()
                    .map(topicId -> image.topics().get(topicId))
                    .filter(topic -> topic != null && !topic.isDeleted())
                    .map(TopicImage::name)
                    .toList();
        }

        private CompletableFuture<? extends ApiMessage> decide() {
            List<Entry> moved = new ArrayList<>();
            List<Entry> unknown = new ArrayList<>();
            MirrorRedirect redirect = null;
            for (Entry entry : subjects.entries()) {
                MirrorRedirect found = entry.subjects().stream()
                        .map(this::destination)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
                if (found != null) {
                    moved.add(entry);
                    redirect = found;
                } else if (needsLiveOffsets(api, call)
                        && entry.subjects().stream().anyMatch(each -> isSuperseded(image, each) && isPermitted(each))) {
                    moved.add(entry);
                } else if (entry.subjects().stream().anyMatch(this::isUnknown)) {
                    unknown.add(entry);
                }
            }
            if (redirect != null && mayFollow() && site() != null) {
                return sendAway(moved, unknown);
            }
            return moved.isEmpty() && unknown.isEmpty()
                    ? api.handler().handle(call, body)
                    : refuse(moved, unknown, permanentError(), moved.isEmpty() ? "" : report(redirect));
        }

        /** Java's admin client repeats any request after a disconnect, and refreshes its brokers. */
        private CompletableFuture<? extends ApiMessage> sendAway(List<Entry> moved, List<Entry> unknown) {
            refused.add(call.context(), System.nanoTime());
            Errors error = retriedError();
            if (error != null) {
                return refuse(moved, unknown, error, "the client is moving to another cluster; retry");
            }
            call.omitResponse();
            ((Exchange) call).closeAfterResponse();
            return CompletableFuture.completedFuture(api.key().messageType.newResponse());
        }

        /** For a request that always comes to this broker. Its connection stays open, or the refresh would always go to another. */
        private @Nullable Errors retriedError() {
            return switch (api.key()) {
                case CREATE_TOPICS, CREATE_PARTITIONS -> Errors.NOT_CONTROLLER;
                case OFFSET_FETCH,
                        OFFSET_COMMIT,
                        DESCRIBE_GROUPS,
                        CONSUMER_GROUP_DESCRIBE,
                        SHARE_GROUP_DESCRIBE,
                        DESCRIBE_SHARE_GROUP_OFFSETS,
                        ALTER_SHARE_GROUP_OFFSETS -> Errors.NOT_COORDINATOR;
                default -> null;
            };
        }

        private @Nullable MirrorRedirect destination(Subject subject) {
            if (subject.kind() == Kind.CLUSTER || subject.kind() == Kind.LOCAL) {
                return subject.kind() == Kind.CLUSTER ? ofCluster : null;
            } else if (!isPermitted(subject) || isUnknown(subject)) {
                return null;
            }
            List<String> topics = topicsOf(subject).toList();
            return topics.isEmpty()
                    ? ofCluster
                    : topics.stream()
                            .map(name -> SiteMoves.destination(image, name))
                            .filter(Objects::nonNull)
                            .findFirst()
                            .orElse(null);
        }

        private boolean isPermitted(Subject subject) {
            Permission permission = subject.permission();
            return authorizer.allows(call.context(), permission, subject.name());
        }

        /** The coordinator could have loaded the group by the time it got the request itself. */
        private boolean isUnknown(Subject subject) {
            GroupTopics found = subject.kind() == Kind.GROUP ? groupTopics.get(subject.name()) : null;
            return found != null && !found.isKnown;
        }

        private Stream<String> topicsOf(Subject subject) {
            if (subject.kind() == Kind.TOPIC) {
                return Stream.of(subject.name());
            }
            GroupTopics found = subject.kind() == Kind.GROUP ? groupTopics.get(subject.name()) : null;
            return found == null ? Stream.empty() : found.names.stream();
        }

        /** Where the client belongs. A group keeps its offsets in a topic that a failback has set aside, without reading it. */
        private Destinations.@Nullable Site site() {
            List<String> topics = subjects.all()
                    .flatMap(subject ->
                            topicsOf(subject).filter(name -> subject.kind() == Kind.TOPIC || !isDiverged(name)))
                    .toList();
            return topics.isEmpty() ? destinations.ofAll() : destinations.of(topics);
        }

        private boolean isDiverged(String name) {
            TopicImage topic = image.topic(name);
            return topic != null && topic.status().getOwner().equals(MirrorLinks.DIVERGED_OWNER);
        }

        /**
         * The deletion of a topic or of a group's offsets is never repeated in a cluster that its client has not chosen. A listing asks
         * each broker by its id, so the other cluster's would be incomplete.
         */
        private boolean mayFollow() {
            return AdminClients.follows(call)
                    && switch (api.key()) {
                        case DELETE_TOPICS,
                                DELETE_GROUPS,
                                OFFSET_DELETE,
                                DELETE_SHARE_GROUP_OFFSETS,
                                WRITE_TXN_MARKERS,
                                TXN_OFFSET_COMMIT,
                                LIST_GROUPS,
                                LIST_TRANSACTIONS -> false;
                        default -> true;
                    };
        }

        private CompletableFuture<? extends ApiMessage> refuse(
                List<Entry> moved, List<Entry> unknown, Errors error, String message) {
            Subjects.Refusal<Object, ApiMessage> refusal = subjects.refusal();
            if (refusal == null) {
                throw (moved.isEmpty() ? Errors.NOT_COORDINATOR : error).exception(message);
            }
            boolean hasRest = moved.size() + unknown.size() < subjects.entries().size();
            subjects.remove(Stream.concat(moved.stream(), unknown.stream()).toList());
            CompletableFuture<? extends ApiMessage> rest = hasRest
                    ? api.handler().handle(call, body)
                    : CompletableFuture.completedFuture(api.key().messageType.newResponse());
            return rest.thenApply(response -> {
                for (int i = 0; i < moved.size(); i++) {
                    refusal.add(response, moved.get(i).value(), error.code(), i < MESSAGES_MAX ? message : null);
                }
                unknown.forEach(entry -> refusal.add(response, entry.value(), Errors.NOT_COORDINATOR.code(), null));
                return response;
            });
        }

        /** A member's transaction fails as in a rebalance, which Kafka Streams survives. */
        private Errors permanentError() {
            return body instanceof TxnOffsetCommitRequestData commit
                            && !commit.memberId().isEmpty()
                    ? Errors.UNKNOWN_MEMBER_ID
                    : Errors.POLICY_VIOLATION;
        }

        /** Many responses have no room for the message, so it is logged too. */
        private String report(@Nullable MirrorRedirect redirect) {
            String cause = redirect == null
                    ? "a mirror has moved the writes of this topic to another cluster"
                    : "mirror " + redirect.getLink() + " has moved this topic or group to cluster "
                            + redirect.getClusterId();
            String message = cause + "; connect to that cluster, or put no-redirect into client.id to use this one";
            long nowNanos = System.nanoTime();
            long dueNanos = nextLogNanos.get();
            if (nowNanos - dueNanos >= 0 && nextLogNanos.compareAndSet(dueNanos, nowNanos + LOG_PERIOD_NANOS)) {
                ApiKeys key = api.key();
                LOG.warn(
                        "Refusing {} of the Kafka client at {}: {}",
                        key.name,
                        call.context().peer(),
                        message);
            }
            return message;
        }
    }
}
