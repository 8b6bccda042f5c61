// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import static io.tidemark.v1.AclOperation.ACL_OPERATION_DESCRIBE;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_READ;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_WRITE;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_CLUSTER;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_GROUP;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_TRANSACTIONAL_ID;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.security.Acls;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclFilter;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclPatternType;
import io.tidemark.v1.AclPermissionType;
import io.tidemark.v1.AclResourceType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that describe ACLs: every combination of their users, resources, operations and hosts. */
final class AclSelection {
    @Option(
            names = {"--user", "--principal"},
            paramLabel = "NAME",
            description = "A user, as alice or User:alice, or '*' for everyone; may be repeated.")
    private List<String> users = new ArrayList<>();

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            split = ",",
            description = "A topic, or '*' for all; may be repeated.")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--group", paramLabel = "ID", description = "A consumer group, or '*' for all; may be repeated.")
    private List<String> groups = new ArrayList<>();

    @Option(
            names = "--transactional-id",
            paramLabel = "ID",
            description = "A transactional id, or '*' for all; may be repeated.")
    private List<String> transactionalIds = new ArrayList<>();

    @Option(names = "--cluster-resource", description = "The cluster itself.")
    private boolean cluster;

    @Option(names = "--prefixed", description = "Treat the names of topics, groups and transactional ids as prefixes.")
    private boolean prefixed;

    @Option(
            names = "--operation",
            paramLabel = "OP",
            split = ",",
            description =
                    "read, write, create, delete, alter, describe, describe-configs, alter-configs, idempotent-write or all; may be repeated.")
    private List<String> operations = new ArrayList<>();

    @Option(names = "--producer", description = "Write and describe on the topics and transactional ids.")
    private boolean producer;

    @Option(names = "--consumer", description = "Read and describe on the topics, and read on the groups.")
    private boolean consumer;

    @Option(
            names = "--host",
            paramLabel = "IP",
            split = ",",
            description = "The client's IP address; may be repeated. Default: any.")
    private List<String> hosts = new ArrayList<>();

    @Option(names = "--deny", description = "ACLs that deny instead of allow. A denial wins.")
    private boolean deny;

    /** The ACLs to add. */
    List<Acl> toAcls() {
        require(!users.isEmpty(), "pass --user");
        require(!resources().isEmpty(), "pass --topic, --group or --cluster-resource");
        require(producer || consumer || !operations.isEmpty(), "pass --operation, --producer or --consumer");
        require(
                !deny || !(producer || consumer),
                "--deny needs --operation, because denying a shortcut's describe would hide the topic");
        for (String topic : topics) {
            require(
                    topic.matches("\\*|[a-zA-Z0-9._-]+"),
                    "\"" + topic + "\" is not a topic name; use --prefixed for all names with a prefix");
        }
        for (String id :
                Stream.concat(groups.stream(), transactionalIds.stream()).toList()) {
            require(
                    !id.matches(".+\\*"),
                    "\"" + id + "\" would match only itself; use --prefixed for all names with a prefix");
        }
        return toRemoval().stream().map(AclSelection::toAcl).distinct().toList();
    }

    private static Acl toAcl(AclFilter filter) {
        Acl acl = Acls.allow(
                        filter.getPrincipal(),
                        filter.getOperation(),
                        filter.getResourceType(),
                        filter.getResourceName())
                .toBuilder()
                .setPatternType(filter.getPatternType())
                .setPermissionType(filter.getPermissionType())
                .setHost(filter.hasHost() ? filter.getHost() : Acls.WILDCARD)
                .build();
        String problem = Acls.problem(acl);
        require(problem == null, "invalid ACL: " + problem);
        return acl;
    }

    /** Names match exactly, and a denial only with {@code --deny}, so that revoking access never widens it. */
    List<AclFilter> toRemoval() {
        require(!users.isEmpty() || !resources().isEmpty(), "pass --user, --topic, --group or --cluster-resource");
        return filters(AclPatternType.ACL_PATTERN_TYPE_LITERAL, AclPermissionType.ACL_PERMISSION_TYPE_ALLOW);
    }

    /** A name also matches the wildcard and prefixed ACLs that apply to it. */
    List<AclFilter> toListing() {
        return filters(AclPatternType.ACL_PATTERN_TYPE_MATCH, AclPermissionType.ACL_PERMISSION_TYPE_UNSPECIFIED);
    }

    private List<AclFilter> filters(AclPatternType pattern, AclPermissionType permission) {
        require(!(producer || consumer) || !topics.isEmpty(), "--producer and --consumer need --topic");
        List<AclFilter> filters = new ArrayList<>();
        for (AclFilter resource : resources().isEmpty() ? List.of(AclFilter.getDefaultInstance()) : resources()) {
            AclFilter.Builder filter = resource.toBuilder()
                    .setPermissionType(deny ? AclPermissionType.ACL_PERMISSION_TYPE_DENY : permission);
            if (prefixed
                    && resource.getResourceType() != ACL_RESOURCE_TYPE_CLUSTER
                    && !resource.getResourceName().equals(Acls.WILDCARD)) {
                filter.setPatternType(AclPatternType.ACL_PATTERN_TYPE_PREFIXED);
            } else if (resource.hasResourceName()) {
                filter.setPatternType(pattern);
            }
            filters.addAll(combine(
                    List.of(filter.build()),
                    operationsOn(resource.getResourceType()),
                    AclFilter.Builder::setOperation));
        }
        List<String> principals = users.stream().map(AccessNames::principal).toList();
        return combine(
                combine(filters, principals, AclFilter.Builder::setPrincipal), hosts, AclFilter.Builder::setHost);
    }

    private Set<AclOperation> operationsOn(AclResourceType type) {
        Set<AclOperation> chosen = EnumSet.noneOf(AclOperation.class);
        operations.forEach(text -> chosen.add(AccessNames.parse("--operation", text, AclOperation.values())));
        if (producer && (type == ACL_RESOURCE_TYPE_TOPIC || type == ACL_RESOURCE_TYPE_TRANSACTIONAL_ID)) {
            chosen.addAll(List.of(ACL_OPERATION_WRITE, ACL_OPERATION_DESCRIBE));
        }
        if (consumer && type == ACL_RESOURCE_TYPE_TOPIC) {
            chosen.addAll(List.of(ACL_OPERATION_READ, ACL_OPERATION_DESCRIBE));
        }
        if (consumer && type == ACL_RESOURCE_TYPE_GROUP) {
            chosen.add(ACL_OPERATION_READ);
        }
        require(
                !chosen.isEmpty() || !(producer || consumer),
                "the shortcut has no operation for a " + AccessNames.label(type) + "; pass --operation");
        return chosen;
    }

    private List<AclFilter> resources() {
        return Stream.of(
                        named(ACL_RESOURCE_TYPE_TOPIC, topics),
                        named(ACL_RESOURCE_TYPE_GROUP, groups),
                        named(ACL_RESOURCE_TYPE_TRANSACTIONAL_ID, transactionalIds),
                        named(ACL_RESOURCE_TYPE_CLUSTER, cluster ? List.of(Acls.CLUSTER_NAME) : List.of()))
                .flatMap(List::stream)
                .toList();
    }

    private static List<AclFilter> named(AclResourceType type, List<String> names) {
        return names.stream()
                .map(name -> AclFilter.newBuilder()
                        .setResourceType(type)
                        .setResourceName(name)
                        .build())
                .toList();
    }

    /** Each filter with each value; the filters themselves if there is no value. */
    private static <T> List<AclFilter> combine(
            List<AclFilter> filters, Collection<T> values, BiFunction<AclFilter.Builder, T, AclFilter.Builder> setter) {
        return values.isEmpty()
                ? filters
                : filters.stream()
                        .flatMap(filter -> values.stream().map(value -> setter.apply(filter.toBuilder(), value)
                                .build()))
                        .toList();
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw CommandException.usage(message);
        }
    }
}
