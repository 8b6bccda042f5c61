// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security.access;

import static io.tidemark.integration.kafka.DataClients.await;
import static io.tidemark.testkit.ClusterSecurity.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.tidemark.integration.security.access.ClusterState.Topic;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.v1.AclFilter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Fresh topics in every state, two groups and a paused link, on which one user tries its ACLs. */
final class AccessRound implements AutoCloseable {
    private static final Pattern VARIABLE = Pattern.compile("\\$(OTHER|OWNER|SOURCE|UUID|LINK|HOME|FAR|END|ID|T|G|N)");
    private static final String USER = "tenant";
    private static final int SHOWN_CHARS = 300;

    private final AccessCluster cluster;
    private final GrpcCaller admin;
    private final String source;
    private final Random random;
    private final String home;
    private final List<String> names;
    private final List<String> groups;
    private final AclModel acls;
    private final List<String> violations = new ArrayList<>();
    private int calls;
    private ClusterState state;

    /** The source has the topic "far", with three records. */
    AccessRound(AccessCluster cluster, EmbeddedCluster source, long seed, boolean allRights) throws Exception {
        this.cluster = cluster;
        this.admin = cluster.grpc(ADMIN);
        this.source = source.bootstrapServers();
        this.random = new Random(new Random(seed).nextLong());
        home = (allRights ? "all" : "seed") + seed + "-";
        names = List.of(
                home + "red",
                home + "blue",
                home + "held",
                home + "restoring",
                home + "deleted",
                home + "red.replaced-0123abcd",
                "restore-drill." + home + "blue",
                home + "far",
                home + "free",
                home + "spare",
                home + "blue.diverged.1");
        groups = List.of(home + "idle", home + "busy");
        acls = allRights ? AclModel.everything() : AclModel.random(random, names, groups);
        createTopics();
        createLink();
        must(
                "GroupService/ConsumerHeartbeat",
                "group_id: '" + groups.get(1) + "' member_id: 'resident' topics: '" + names.get(0)
                        + "' rebalance_timeout_ms: 3600000");
        cluster.admin.security().setPassword(AccessEffects.BYSTANDER, "a password of some length");
        cluster.admin.security().createAcls(List.of(AccessCluster.acl(AccessEffects.BYSTANDER, "TOPIC:READ")));
        cluster.admin
                .security()
                .createAcls(
                        acls.entries().stream().map(entry -> entry.toAcl(USER)).toList());
        state = ClusterState.read(admin, home, groups);
    }

    private void must(String method, String request) throws Exception {
        assertThat(admin.call(method, request))
                .as(method)
                .doesNotContain("error")
                .doesNotContainPattern("^[A-Z_]+: ");
    }

    private void createTopics() throws Exception {
        Map<String, String> ids = new HashMap<>();
        for (String name : names.subList(0, names.indexOf(home + "far"))) {
            ByteString id = cluster.admin
                    .createTopic(name, 1, 1, Map.of("retention.ms", AccessEffects.CONFIG))
                    .getTopicId();
            ids.put(name, "topic_id: \"" + TextFormat.escapeBytes(id) + "\"");
            String records = ("records { value: '" + AccessEffects.RECORD + AccessEffects.uuid(id) + "' }").repeat(3);
            await(() -> !admin.call("ProduceService/Produce", "topic: '" + name + "' acks: ACKS_ALL " + records)
                    .contains("error"));
            for (String group : groups) {
                String commit = "group_id: '" + group + "' offsets { topic: '" + name + "' offset: 1 metadata: '"
                        + AccessEffects.OFFSET + AccessEffects.uuid(id) + "' }";
                await(() -> !admin.call("GroupService/CommitOffsets", commit).contains("error"));
            }
        }
        must(
                "TopicStateService/AlterTopics",
                "topics { " + ids.get(home + "held") + " cleanup_held: true }" + "topics { "
                        + ids.get(home + "restoring") + " state: TOPIC_STATE_RESTORING owner: 'restore:1' }");
        must("AdminService/DeleteTopic", "name: '" + home + "deleted' grace_ms: 3600000");
    }

    private void createLink() throws Exception {
        must(
                "MirrorService/CreateMirror",
                "spec { name: '" + home + "link' source: '" + source + "' topics: 'far' prefix: '" + home
                        + "' exclude_topics: '" + AccessEffects.BYSTANDER + "' skip_groups: true }");
        await(() -> admin.call("FetchService/Fetch", "partitions { topic: '" + home + "far' }")
                .contains("high_watermark: 3"));
        must("MirrorService/AlterMirror", "name: '" + home + "link' paused: true");
    }

    Random random() {
        return random;
    }

    /** Makes the call on a random topic and group, and returns its effects.  */
    Set<String> run(AccessStep step) throws Exception {
        List<Map.Entry<ByteString, Topic>> topics =
                new ArrayList<>(state.topics().entrySet());
        topics.sort(Comparator.comparing(topic -> topic.getValue().name()));
        if (topics.stream().anyMatch(topic -> suits(step, topic.getValue()))) {
            topics.removeIf(topic -> !suits(step, topic.getValue()));
        }
        var target = topics.isEmpty() ? null : topics.get(random.nextInt(topics.size()));
        ByteString id = target == null ? ByteString.copyFromUtf8("no-topic-is-left") : target.getKey();
        String name = target == null ? names.get(0) : target.getValue().name();
        String group = groups.get(random.nextInt(groups.size()));
        Map<String, String> values = new HashMap<>(Map.of(
                "T",
                name,
                "ID",
                TextFormat.escapeBytes(id),
                "UUID",
                AccessEffects.uuid(id),
                "G",
                group,
                "OTHER",
                names.get(random.nextInt(names.size())),
                "LINK",
                home + "link",
                "SOURCE",
                source,
                "FAR",
                "far",
                "HOME",
                home,
                "N",
                Integer.toString(100 + calls)));
        values.put("OWNER", target == null ? "" : target.getValue().status().getOwner());
        values.put("END", Long.toString(target == null ? 0 : target.getValue().end()));
        String request = VARIABLE.matcher(step.call().request())
                .replaceAll(found -> Matcher.quoteReplacement(values.get(found.group(1))));

        String response = cluster.call(USER, step.call(), request);

        calls++;
        AccessEffects effects = new AccessEffects(acls);
        effects.checkResponse(state, request, response, name, group);
        // The next comparison would still find a change behind a denial.
        if (step.call().isServed(response)
                && !step.effect().startsWith("see")
                && !step.effect().equals("read")) {
            observeChanges(effects);
        }
        if (!effects.forbidden.isEmpty() || response.contains("UNKNOWN_SERVER_ERROR")) {
            violations.add(
                    effects.forbidden + " at call " + calls + ", " + step.call().method() + " " + request + " -> "
                            + response.substring(0, Math.min(response.length(), SHOWN_CHARS))
                                    .replace('\n', ' '));
        }
        return effects.observed;
    }

    /** Some requests can only take effect on a topic in a certain state, which a uniform choice would rarely hit. */
    private static boolean suits(AccessStep step, Topic topic) {
        String request = step.call().request();
        if (step.call().method().endsWith("UndeleteTopic")) {
            return topic.deleted();
        }
        return request.contains("$OWNER")
                ? !topic.status().getOwner().isEmpty()
                : !request.contains("cleanup_held: false") || topic.status().getCleanupHeld();
    }

    private void observeChanges(AccessEffects effects) throws Exception {
        ClusterState before = state;
        state = ClusterState.read(admin, home, groups);
        effects.checkChanges(before, state);
    }

    /** Fails if the ACLs forbid any effect of this round, including those that arrived after the last call. */
    void finish() throws Exception {
        AccessEffects effects = new AccessEffects(acls);
        observeChanges(effects);
        violations.addAll(effects.forbidden);
        assertThat(violations)
                .withFailMessage("%s%nwith these ACLs:%n%s", String.join("\n", violations), acls)
                .isEmpty();
    }

    /** Whatever cannot be removed has other names than the next round's. */
    @Override
    public void close() {
        cluster.admin
                .security()
                .deleteAcls(List.of(
                        AclFilter.newBuilder().setPrincipal("User:" + USER).build(),
                        AclFilter.newBuilder().setPrincipal("User:friend").build()));
        try {
            for (String link : List.of("link", "link-new", "link-back")) {
                admin.call("MirrorService/DeleteMirror", "name: '" + home + link + "'");
            }
            for (var topic : state.topics().entrySet()) {
                admin.call(
                        "AdminService/DeleteTopic",
                        "name: '" + topic.getValue().name() + "' topic_id: \"" + TextFormat.escapeBytes(topic.getKey())
                                + "\" grace_ms: 0");
            }
        } catch (Exception failed) {
            throw new AssertionError("cannot clean up after " + home, failed);
        }
    }
}
