// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RejectedRequestException;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.TopicAccess;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.metadata.command.AlterGroupConfigs;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.control.ClusterController;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.GroupConfigKey;
import io.tidemark.metadata.image.GroupConfigs;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.AlterGroupConfigsRequest;
import io.tidemark.v1.AlterGroupConfigsResponse;
import io.tidemark.v1.AuthorizationMode;
import io.tidemark.v1.ChangeGroupConfigs;
import io.tidemark.v1.ConfigEntry;
import io.tidemark.v1.ConfigSource;
import io.tidemark.v1.DeadLetterAuthor;
import io.tidemark.v1.DescribeGroupConfigsRequest;
import io.tidemark.v1.DescribeGroupConfigsResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.GroupConfigRecord;
import io.tidemark.v1.ListGroupConfigsRequest;
import io.tidemark.v1.ListGroupConfigsResponse;
import io.tidemark.v1.TopicState;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads and changes the configs of groups. Thread-safe; a call may block briefly. A request that is malformed or not permitted
 * throws {@link RejectedRequestException}.
 */
public final class GroupConfigRequests {
    private static final int AUTHORS_MAX = 8;
    private static final int AUTHOR_MAX_BYTES = 2_048;

    private final AdminBackend backend;
    private final Authorizer authorizer;

    public GroupConfigRequests(AdminBackend backend) {
        this.backend = backend;
        this.authorizer = backend.authorizer();
    }

    /** The effective configs, and those without effect that are set. */
    public DescribeGroupConfigsResponse describe(RequestContext context, DescribeGroupConfigsRequest request) {
        admit(context, Permission.GROUP_DESCRIBE_CONFIGS, request.getGroupId());
        DescribeGroupConfigsResponse.Builder response = DescribeGroupConfigsResponse.newBuilder();
        if (isStarting()) {
            return response.setError(ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE).build();
        }
        for (GroupConfigKey key : GroupConfigs.keys()) {
            ConfigEntry inForce = levels(request.getGroupId(), key).get(0);
            if (key.use() == GroupConfigKey.Use.EFFECTIVE || inForce.getSource() == ConfigSource.CONFIG_SOURCE_GROUP) {
                response.addEntries(inForce);
            }
        }
        return response.build();
    }

    /** A config's value at each level that sets it, starting with the one in force. The caller uses {@link #admit} first. */
    public List<ConfigEntry> levels(String groupId, GroupConfigKey key) {
        List<ConfigEntry> levels = new ArrayList<>();
        BiConsumer<@Nullable String, ConfigSource> add = (value, source) -> {
            if (value != null) {
                levels.add(ConfigEntry.newBuilder()
                        .setName(key.name())
                        .setDocumentation(key.setting().documentation())
                        .setValue(value)
                        .setSource(source)
                        .build());
            }
        };
        add.accept(inForce(groupId).stored().getConfigsMap().get(key.name()), ConfigSource.CONFIG_SOURCE_GROUP);
        if (key.nodeDefault() != null) {
            add.accept(backend.nodeConfigs().get(key.nodeDefault()), ConfigSource.CONFIG_SOURCE_NODE);
        }
        add.accept(key.setting().defaultText(), ConfigSource.CONFIG_SOURCE_DEFAULT);
        return levels;
    }

    /**
     * The configs that are set, for the groups whose configs the caller may describe. A caller that may read the cluster's configs and
     * the state of all groups, as a backup does, gets all that no ACL denies it.
     */
    public ListGroupConfigsResponse list(RequestContext context, ListGroupConfigsRequest request) {
        ListGroupConfigsResponse.Builder response = ListGroupConfigsResponse.newBuilder();
        if (isStarting()) {
            return response.setError(ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE).build();
        }
        ClusterImage image = backend.metadata().image();
        response.setSupported(true);
        boolean readsAll = authorizer.allows(context, Permission.CLUSTER_DESCRIBE_CONFIGS, Authorizer.CLUSTER)
                && authorizer.allows(context, Permission.TOPIC_READ, OffsetsTopic.NAME);
        image.rows(GroupConfigs.TABLE).forEach((groupId, row) -> {
            if ((readsAll && !authorizer.denies(context, Permission.GROUP_DESCRIBE_CONFIGS, groupId))
                    || authorizer.allows(context, Permission.GROUP_DESCRIBE_CONFIGS, groupId)) {
                response.addGroups(row.toBuilder()
                        .clearUser()
                        .clearDeadLetterTopicId()
                        .clearDeadLetterAuthors()
                        .addAllDeadLetterAuthors(GroupConfigs.authorsOf(image, row)));
            } else if (authorizer.allows(context, Permission.GROUP_DESCRIBE, groupId)) {
                response.addHiddenGroupIds(groupId);
            } else {
                response.setMayHideGroups(true);
            }
        });
        if (!authorizer.allows(context, Permission.CLUSTER_DESCRIBE, Authorizer.CLUSTER)) {
            response.setMayHideGroups(true);
        }
        return response.build();
    }

    /** An image from before this node started would make configs look removed. */
    private boolean isStarting() {
        return !authorizer.isReady() || backend.metadata().image().clusterId().isEmpty();
    }

    /** Sets and removes configs. Durations may have a unit. A request without either only checks the permission. */
    public CompletionStage<AlterGroupConfigsResponse> alter(RequestContext context, AlterGroupConfigsRequest request) {
        AlterGroupConfigsRequest.Builder canonical = request.toBuilder();
        request.getSetMap().forEach((name, value) -> {
            GroupConfigKey key = GroupConfigs.named(name);
            canonical.putSet(name, key == null ? value : key.setting().type().canonical(value));
        });
        return alter(context, canonical.build(), false, request.getSetCount() + request.getRemoveCount() == 0)
                .thenApply(answer -> AlterGroupConfigsResponse.newBuilder()
                        .setError(answer.error())
                        .setErrorMessage(answer.message())
                        .build());
    }

    /**
     * Sets and removes configs whose values are in canonical form.
     *
     * @param replaces whether the group's other configs are removed
     */
    public CompletionStage<CommandAnswer> alter(
            RequestContext context, AlterGroupConfigsRequest request, boolean replaces, boolean validateOnly) {
        admit(context, Permission.GROUP_ALTER_CONFIGS, request.getGroupId());
        ControlLimits.check(
                (long) request.getSetCount() + request.getRemoveCount(), ControlLimits.CONFIGS_MAX, "configs");
        // A caller that may change ACLs could have any rights anyway.
        boolean isTrustedCopy = request.getDeadLetterAuthorsCount() > 0
                && authorizer.allows(context, Permission.CLUSTER_ALTER_SECURITY, Authorizer.CLUSTER);
        ChangeGroupConfigs change = change(context, request, replaces, isTrustedCopy);
        CompletionStage<CommandAnswer> done =
                validateOnly || !isTrustedCopy ? submit(change, request, validateOnly) : submitCopy(change, request);
        return validateOnly ? done : authorizer.audit().recording(context, request, done, CommandAnswer::error);
    }

    /** Throws unless the caller has the permission and the group id is valid. */
    public void admit(RequestContext context, Permission permission, String groupId) {
        authorizer.require(context, permission, groupId);
        TopicAccess.requireUnmoved(context, backend.metadata().image(), Stream.empty());
        if (groupId.isEmpty() || groupId.length() > ControlLimits.NAME_MAX_CHARS) {
            throw RejectedRequestException.invalid(
                    "INVALID_GROUP_ID", "the group id must have 1 to " + ControlLimits.NAME_MAX_CHARS + " characters");
        }
    }

    private ChangeGroupConfigs change(
            RequestContext context, AlterGroupConfigsRequest request, boolean replaces, boolean isTrustedCopy) {
        boolean isExempt = request.getDeadLetterAuthorsCount() == 0
                ? context.isLocal() || context.principal().isNode()
                : isTrustedCopy;
        boolean enforces = authorizer.mode() == AuthorizationMode.AUTHORIZATION_MODE_ENFORCE;
        GroupConfigRecord.Builder set = GroupConfigRecord.newBuilder()
                .setGroupId(request.getGroupId())
                .putAllConfigs(new TreeMap<>(request.getSetMap()))
                .setUser(authorizer.shareOf(context))
                .addAllDeadLetterAuthors(authors(context, request, isExempt, enforces));
        return ChangeGroupConfigs.newBuilder()
                .setSet(set)
                .addAllRemove(request.getRemoveList().stream()
                        .filter(name -> GroupConfigs.named(name) != null)
                        .toList())
                .setReplace(replaces)
                .build();
    }

    /** A copy lends its caller's rights to nobody, and borrows none, unless that caller is exempt. */
    private static List<DeadLetterAuthor> authors(
            RequestContext context, AlterGroupConfigsRequest request, boolean isExempt, boolean enforces) {
        List<DeadLetterAuthor> copied = request.getDeadLetterAuthorsList();
        ControlLimits.check(copied.size(), AUTHORS_MAX, "dead-letter authors");
        Set<DeadLetterAuthor> authors = new LinkedHashSet<>();
        for (DeadLetterAuthor author : copied) {
            if (author.getUser().isEmpty() || author.getSerializedSize() > AUTHOR_MAX_BYTES) {
                throw RejectedRequestException.invalid(
                        "INVALID_AUTHOR",
                        "a dead-letter author needs a user, and at most " + AUTHOR_MAX_BYTES + " bytes");
            }
            authors.add(author.toBuilder().setProvisional(true).build());
        }
        if (!isExempt) {
            DeadLetterAuthor caller = DeadLetterAuthor.newBuilder()
                    .setUser(context.principal().name())
                    .setHost(context.host())
                    .setProvisional(!copied.isEmpty() || !enforces)
                    .build();
            // The last author pays for the letters, and the others are only the caller's claim.
            authors.remove(caller);
            authors.add(caller);
        }
        ControlLimits.check(authors.size(), AUTHORS_MAX, "dead-letter authors");
        return List.copyOf(authors);
    }

    /** The copy's origin chose its authors and its topic, so they get only a topic that is being restored with them. */
    private CompletionStage<CommandAnswer> submitCopy(ChangeGroupConfigs change, AlterGroupConfigsRequest request) {
        String name = request.getSetOrDefault(GroupConfigs.DEAD_LETTER_TOPIC.name(), "");
        if (name.isEmpty() || authorizer.mode() == AuthorizationMode.AUTHORIZATION_MODE_OFF) {
            return submit(change, request, false);
        }
        // After an empty change, this node knows a topic that the restore has just created through another one.
        return backend.submit(new ClusterCommand.AlterConfigs(List.of())).thenCompose(caughtUp -> {
            if (!caughtUp.isOk()) {
                return CompletableFuture.completedFuture(caughtUp);
            }
            ClusterImage image = backend.metadata().image();
            TopicImage topic = image.topic(name);
            ChangeGroupConfigs.Builder limited = change.toBuilder();
            if (topic != null && topic.state() == TopicState.TOPIC_STATE_RESTORING) {
                limited.getSetBuilder().setDeadLetterTopicId(GroupConfigs.topicIdOf(image, topic));
            } else {
                limited.getSetBuilder().clearDeadLetterAuthors().addDeadLetterAuthors(GroupConfigs.UNCONFIRMED_AUTHOR);
            }
            return submit(limited.build(), request, false);
        });
    }

    private CompletionStage<CommandAnswer> submit(
            ChangeGroupConfigs change, AlterGroupConfigsRequest request, boolean validateOnly) {
        List<String> problems = problems(change, request);
        if (!problems.isEmpty()) {
            return CompletableFuture.completedFuture(
                    CommandAnswer.failed(ErrorCode.ERROR_CODE_INVALID_CONFIG, String.join(" | ", problems), -1));
        }
        AlterGroupConfigs command = new AlterGroupConfigs(change);
        ClusterImage image = backend.metadata().image();
        CommandAnswer expected = ClusterController.decide(
                        image, command, new CommandContext(image.index() + 1, 0, 0, 0))
                .answer();
        // A user that keeps asking beyond its share must not fill the metadata log.
        return validateOnly || expected.error() == ErrorCode.ERROR_CODE_INVALID_CONFIG
                ? CompletableFuture.completedFuture(expected)
                : backend.submit(command);
    }

    private List<String> problems(ChangeGroupConfigs change, AlterGroupConfigsRequest request) {
        List<String> problems = new ArrayList<>();
        BiConsumer<String, String> check = (name, value) -> {
            GroupConfigKey key = GroupConfigs.named(name);
            String problem =
                    key == null ? GroupConfigs.problem(name, value) : key.problem(value, backend.nodeConfigs());
            if (problem != null) {
                problems.add(problem);
            }
        };
        change.getSet().getConfigsMap().forEach(check);
        for (String name : request.getRemoveList()) {
            if (GroupConfigs.named(name) == null) {
                check.accept(name, "");
            } else if (request.containsSet(name)) {
                problems.add(name + " cannot be both set and removed");
            }
        }
        if (problems.isEmpty()) {
            GroupConfigs.InForce after = new GroupConfigs.InForce(
                    GroupConfigs.apply(inForce(request.getGroupId()).stored(), change), backend.nodeConfigs());
            requireLonger(
                    after,
                    GroupConfigs.CONSUMER_SESSION_TIMEOUT_MS,
                    GroupConfigs.CONSUMER_HEARTBEAT_INTERVAL_MS,
                    problems);
            requireLonger(
                    after, GroupConfigs.SHARE_SESSION_TIMEOUT_MS, GroupConfigs.SHARE_HEARTBEAT_INTERVAL_MS, problems);
        }
        return problems;
    }

    private static void requireLonger(
            GroupConfigs.InForce configs, GroupConfigKey timeout, GroupConfigKey interval, List<String> problems) {
        boolean isSet = configs.stored().containsConfigs(timeout.name())
                || configs.stored().containsConfigs(interval.name());
        if (isSet && configs.number(timeout) <= configs.number(interval)) {
            problems.add(timeout.name() + " must be greater than " + interval.name());
        }
    }

    private GroupConfigs.InForce inForce(String groupId) {
        return GroupConfigs.inForce(backend.metadata().image(), groupId, backend.nodeConfigs());
    }
}
