// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import static io.tidemark.v1.AclOperation.ACL_OPERATION_READ;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_WRITE;
import static io.tidemark.v1.AclPatternType.ACL_PATTERN_TYPE_LITERAL;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
import static io.tidemark.v1.AuthorizationMode.AUTHORIZATION_MODE_ENFORCE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_AUTHORIZED;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Session;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.client.producer.RecordMetadata;
import io.tidemark.security.Acls;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclFilter;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclResourceType;
import io.tidemark.v1.WhoAmIResponse;
import io.tidemark.warning.Names;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tries an application's login on the target of a failover drill. It writes only to the drill's promoted scratch topic, and asks a
 * broker for its permissions on everything else.
 */
final class UserTrial {
    private static final int CHECKS_PER_REQUEST = 500;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final long RETRY_MS = 100;

    private final Session session;
    private final ClientConfig user;
    private final List<String> problems = new ArrayList<>();

    /**
     * What was checked.
     *
     * @param principal null if the login failed
     * @param wroteAndRead whether it wrote a record to the scratch topic and read it back, under a temporary grant
     * @param aclsEnforced false if the broker serves requests without an ACL
     * @param readableTopics the link's topics that the broker would let it read
     * @param writableTopics those that it would let it write once they are promoted
     */
    record Result(
            @Nullable String principal,
            boolean wroteAndRead,
            boolean aclsEnforced,
            List<String> readableTopics,
            List<String> writableTopics,
            List<String> problems) {
        List<String> lines() {
            if (principal == null) {
                return List.of("User:            could not log in");
            }
            return List.of(
                    "User:            " + principal + " logged in"
                            + (wroteAndRead
                                    ? ", and wrote and read the scratch topic"
                                            + (aclsEnforced ? " under a temporary grant" : "")
                                    : ""),
                    "  May read:      " + names(readableTopics),
                    "  May write:     " + names(writableTopics)
                            + (aclsEnforced ? "" : " (this cluster enforces no ACLs)"));
        }

        private static String names(List<String> topics) {
            return topics.isEmpty() ? "no topic of the mirror" : Names.brief(topics);
        }
    }

    UserTrial(Session session, ClientConfig user) {
        this.session = session;
        this.user = user;
    }

    /** {@code required} are permissions that the user must have. Without any, it must have one on a topic of the link. */
    Result run(Admin operator, String scratchTopic, List<String> topics, List<Acl> required) {
        WhoAmIResponse caller = null;
        List<String> readable = List.of();
        List<String> writable = List.of();
        boolean wroteAndRead = false;
        try (Admin own = session.clients().admin(user)) {
            if (!own.describeCluster()
                    .getClusterId()
                    .equals(operator.describeCluster().getClusterId())) {
                throw CommandException.failed("the user's settings lead to another cluster than the drill's target");
            }
            caller = own.security().whoAmI();
            if (caller.getPrincipal().equals("User:ANONYMOUS")) {
                caller = null;
                throw CommandException.failed("its settings have no credentials that the target checks");
            }
            readable = allowedTopics(own, ACL_OPERATION_READ, topics);
            writable = allowedTopics(own, ACL_OPERATION_WRITE, topics);
            List<Acl> allowed = allowed(own, required);
            for (Acl check : required) {
                if (!allowed.contains(check)) {
                    problems.add(caller.getPrincipal() + " may not " + label(check.getOperation()) + " "
                            + label(check.getResourceType()) + " " + check.getResourceName() + " on the target");
                }
            }
            if (required.isEmpty() && readable.isEmpty() && writable.isEmpty()) {
                problems.add(
                        caller.getPrincipal() + " may neither read nor write any topic of the mirror on the target");
            }
            writeAndRead(operator, caller, scratchTopic);
            wroteAndRead = true;
        } catch (TidemarkException | CommandException e) {
            problems.add((caller == null
                            ? "the user cannot log in on the target: "
                            : "the trial of " + caller.getPrincipal() + " failed: ")
                    + e.getMessage());
        }
        return new Result(
                caller == null ? null : caller.getPrincipal(),
                wroteAndRead,
                caller != null && isEnforced(caller),
                readable,
                writable,
                problems);
    }

    private static String label(Enum<?> constant) {
        return constant.name()
                .replaceFirst("ACL_(OPERATION|RESOURCE_TYPE)_", "")
                .replace('_', ' ')
                .toLowerCase(Locale.ROOT);
    }

    static Acl check(AclOperation operation, AclResourceType type, String name) {
        return Acl.newBuilder()
                .setOperation(operation)
                .setResourceType(type)
                .setResourceName(name)
                .build();
    }

    private static List<String> allowedTopics(Admin own, AclOperation operation, List<String> topics) {
        return allowed(
                        own,
                        topics.stream()
                                .map(topic -> check(operation, ACL_RESOURCE_TYPE_TOPIC, topic))
                                .toList())
                .stream()
                .map(Acl::getResourceName)
                .toList();
    }

    private static List<Acl> allowed(Admin own, List<Acl> checks) {
        List<Acl> allowed = new ArrayList<>();
        for (int from = 0; from < checks.size(); from += CHECKS_PER_REQUEST) {
            List<Acl> chunk = checks.subList(from, Math.min(checks.size(), from + CHECKS_PER_REQUEST));
            List<Boolean> results = own.security().checkPermissions(chunk);
            IntStream.range(0, chunk.size()).filter(results::get).forEach(index -> allowed.add(chunk.get(index)));
        }
        return allowed;
    }

    private static boolean isEnforced(WhoAmIResponse caller) {
        return caller.getAuthorization() == AUTHORIZATION_MODE_ENFORCE;
    }

    private void writeAndRead(Admin operator, WhoAmIResponse caller, String topic) {
        List<Acl> grants = Stream.of(ACL_OPERATION_WRITE, ACL_OPERATION_READ)
                .filter(operation -> isEnforced(caller))
                .map(operation -> Acls.allow(caller.getPrincipal(), operation, ACL_RESOURCE_TYPE_TOPIC, topic))
                .toList();
        try {
            operator.security().createAcls(grants);
            long deadlineMs = MonotonicClock.nowMs() + TIMEOUT.toMillis();
            while (!tryRoundTrip(topic, deadlineMs)) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MS));
            }
        } finally {
            if (!grants.isEmpty()) {
                revoke(operator, topic);
            }
        }
    }

    /** Returns false if the grant may not have reached the partition's leader yet. */
    private boolean tryRoundTrip(String topic, long deadlineMs) {
        byte[] value = UUID.randomUUID().toString().getBytes(StandardCharsets.UTF_8);
        TopicPartition partition = new TopicPartition(topic, 0);
        try (Producer producer = session.clients().producer(user.with("acks", "all"));
                Consumer consumer = session.clients().consumer(user)) {
            long offset = acknowledged(producer.send(
                            new ProducerRecord(topic, OptionalInt.of(0), OptionalLong.empty(), null, value, List.of())))
                    .offset();
            consumer.assign(List.of(partition));
            consumer.seek(partition, offset);
            while (MonotonicClock.nowMs() < deadlineMs) {
                for (ConsumerRecord record : consumer.poll(Duration.ofMillis(RETRY_MS))) {
                    if (Arrays.equals(record.value(), value)) {
                        return true;
                    }
                }
            }
            throw CommandException.failed("its record was not delivered within " + TIMEOUT.toSeconds() + " s");
        } catch (TidemarkException e) {
            if (e.code() != ERROR_CODE_NOT_AUTHORIZED || MonotonicClock.nowMs() >= deadlineMs) {
                throw e;
            }
            return false;
        }
    }

    private static RecordMetadata acknowledged(CompletableFuture<RecordMetadata> sent) {
        try {
            return sent.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof TidemarkException cause ? cause : e;
        }
    }

    private void revoke(Admin operator, String topic) {
        boolean interrupted = Thread.interrupted();
        try {
            operator.security()
                    .deleteAcls(List.of(AclFilter.newBuilder()
                            .setResourceType(ACL_RESOURCE_TYPE_TOPIC)
                            .setPatternType(ACL_PATTERN_TYPE_LITERAL)
                            .setResourceName(topic)
                            .build()));
        } catch (TidemarkException e) {
            session.terminal().warn(e.getMessage() + "; remove the ACLs of the topic " + topic + " on the target");
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
