// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.soak;

import io.tidemark.chaos.process.NodePlan;
import io.tidemark.chaos.process.ProcessCluster;
import io.tidemark.chaos.workload.KafkaConfigs;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.metadata.image.Lifetimes;
import io.tidemark.v1.GroupConfigRecord;
import io.tidemark.v1.TopicListing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * The same work in every round, under names that are never used again. Half of the groups are deleted, and the others are
 * abandoned, like all producers and transactional ids: the nodes must expire them.
 */
final class Churn implements AutoCloseable {
    /** Every producer also writes to this topic, since the deletion of a topic would hide the state that it leaves. */
    static final String LASTING = "lasting";

    private static final String PREFIX = "churn-";
    private static final String START_AT = "share.auto.offset.reset";
    private static final int VISITS = 6;
    private static final int FILLING_ROUNDS = Levelling.WARM_UP_ROUNDS - 2;
    /** Nothing, a part of a Kafka request, and the start of an HTTP/2 connection. */
    private static final List<String> OPENINGS = List.of("", "\0\0\1\0\0\22", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");

    private final List<NodePlan> nodes;
    private final List<Visitor> visitors;
    private final Admin admin;
    private final GroupAdmin groups;
    private final StepCounts steps;
    private final ExecutorService threads = Executors.newFixedThreadPool(3);

    Churn(ProcessCluster cluster, StepCounts steps) {
        this.nodes = List.copyOf(cluster.nodes());
        String bootstrap = nodes.stream().map(NodePlan::address).collect(Collectors.joining(","));
        this.visitors = List.of(
                new NativeVisitor(cluster.config()), new KafkaVisitor(KafkaConfigs.of(cluster.config(), bootstrap)));
        this.admin = Admin.create(cluster.config());
        this.groups = GroupAdmin.create(cluster.config());
        this.steps = steps;
    }

    /** Starts a round's work, spread over this time. */
    CompletableFuture<Void> start(int round, Duration length) {
        return CompletableFuture.allOf(
                CompletableFuture.runAsync(() -> visits(round, 0, length), threads),
                CompletableFuture.runAsync(() -> visits(round, 1, length), threads),
                CompletableFuture.runAsync(() -> fillHistory(round), threads));
    }

    private void visits(int round, int library, Duration length) {
        long startNanos = System.nanoTime();
        for (int visit = 0; visit < VISITS && !threads.isShutdown(); visit++) {
            LockSupport.parkNanos(startNanos + length.toNanos() * visit / VISITS - System.nanoTime());
            visit(visitors.get(library), name(round, library * VISITS + visit), visit);
        }
    }

    private void visit(Visitor visitor, String name, int number) {
        String library = visitor instanceof KafkaVisitor ? "Kafka " : "native ";
        List<String> topics = List.of(LASTING, name);
        String queue = name + "-share";
        steps.attempt("dropped connections", () -> dropConnections(nodes.get(number % nodes.size())));
        if (!steps.attempt("topics", () -> admin.createTopic(name, 2, 3, Map.of("delete.grace.ms", "1000")))) {
            return;
        }
        steps.attempt(library + "producers", () -> visitor.produce(topics));
        steps.attempt(library + "transactional ids", () -> visitor.transact(name + "-tx", topics, number == 0));
        steps.attempt(library + "groups", () -> visitor.consume(name, topics.get(number / 3), number % 3 == 0));
        steps.attempt(library + "share groups", () -> {
            groups.alterGroupConfigs(queue, Map.of(START_AT, "earliest"), List.of());
            visitor.share(queue, name);
        });
        if (number % 2 == 0) {
            steps.attempt("group deletions", () -> List.of(name, queue).forEach(groups::deleteGroup));
        }
        steps.attempt("topic deletions", () -> admin.deleteTopic(name));
    }

    /** Fills the cluster's bounded list of deleted topics early. Otherwise it would grow for most of an hour. */
    private void fillHistory(int round) {
        int count = round < FILLING_ROUNDS ? Lifetimes.DELETED_MAX / FILLING_ROUNDS : 0;
        for (int i = 0; i < count && !threads.isShutdown(); i++) {
            String name = name(round, 2 * VISITS + i);
            steps.attempt("unused topics", () -> {
                admin.createTopic(name, 1, 1, Map.of("min.insync.replicas", "1", "delete.grace.ms", "0"));
                admin.deleteTopic(name);
            });
        }
    }

    /** Resets connections in the middle of a request, as a client that crashes does. */
    private static void dropConnections(NodePlan node) {
        for (String opening : OPENINGS) {
            try (Socket socket = new Socket()) {
                socket.connect(
                        new InetSocketAddress(
                                node.reachedHost(), node.reachedPorts().broker()),
                        (int) Visitor.LIMIT.toMillis());
                socket.setSoLinger(true, 0);
                socket.getOutputStream().write(opening.getBytes(StandardCharsets.ISO_8859_1));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Removes what only an operator removes: group configs, and the topics of failed steps. Returns whether none was left. */
    boolean sweep() {
        try {
            List<String> topics = admin.listTopics().stream()
                    .map(TopicListing::getName)
                    .filter(name -> name.startsWith(PREFIX))
                    .toList();
            topics.forEach(admin::deleteTopic);
            List<GroupConfigRecord> configs = groups.listGroupConfigs().getGroupsList();
            configs.forEach(group -> groups.alterGroupConfigs(group.getGroupId(), Map.of(), List.of(START_AT)));
            return topics.isEmpty() && configs.isEmpty();
        } catch (TidemarkException e) {
            return false; // The caller tries again until its limit.
        }
    }

    /** All names have the same length, so that longer names are not mistaken for a leak. */
    private static String name(int round, int number) {
        return String.format(Locale.ROOT, "%s%05d-%03d", PREFIX, round, number);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        groups.close();
        admin.close();
    }
}
