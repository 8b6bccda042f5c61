// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** The ACLs of two users. {@link UserSteps} sends requests as the first. */
final class AclSteps {
    private static final byte ANY = 1;
    private static final int TOPIC = 2;
    private static final int GROUP = 3;
    private static final int CLUSTER = 4;
    private static final int LITERAL = 3;
    private static final int PREFIXED = 4;

    private final Client client;
    private final TopicSteps topics;
    private final Set<String> principals = new TreeSet<>();

    AclSteps(Client client, TopicSteps topics) {
        this.client = client;
        this.topics = topics;
    }

    private AclCreation acl(Dice dice) {
        int type = dice.mostly(dice.any(TOPIC, TOPIC, TOPIC, GROUP, GROUP, CLUSTER), 5, 6, 7);
        boolean isPrefix = type != CLUSTER && dice.oneIn(3);
        String name = type == CLUSTER
                ? "kafka-cluster"
                : client.names.of(isPrefix ? "" : type == GROUP ? dice.any("plain", "classic") : dice.any("a", "b"));
        return new AclCreation()
                .setResourceType((byte) type)
                .setResourceName(dice.mostly(name, "", "*", "*"))
                .setResourcePatternType(
                        dice.mostly(isPrefix ? PREFIXED : LITERAL, PREFIXED).byteValue())
                .setPrincipal(dice.mostly("User:", "Group:", "") + client.names.of(dice.any("u1", "u1", "u1", "u2")))
                .setHost(dice.mostly(dice.any("*", "*", "127.0.0.1", "192.0.2.1"), "name.invalid", "192.0.2.0/24"))
                .setOperation(dice.mostly(dice.oneIn(2) ? 2 + dice.below(3) : 2 + dice.below(11), 13)
                        .byteValue())
                .setPermissionType(dice.any(3, 3, 3, 3, 2).byteValue());
    }

    /** Declares the ACLs that only Kafka stores. Results have no key, so their place follows from their position. */
    private void expectRefusals(List<AclCreation> acls) {
        for (int i = 0; i < acls.size(); i++) {
            AclCreation acl = acls.get(i);
            Map<String, String> place = Map.of("acl", "results" + "'".repeat(i));
            if (acl.resourceType() > 5 || acl.operation() == 13 || acl.host().contains("/")) {
                client.expect(client.tag(Client.UNDONE, "token-or-range"), place);
            } else if (acl.principal().startsWith("Group:") || acl.host().equals("name.invalid")) {
                client.expect(client.tag(Client.UNDONE, "never-matches"), place);
            }
        }
    }

    /** Every filter names a user of this sequence. */
    private DeleteAclsFilter filter(Dice dice) {
        AclCreation acl = acl(dice);
        return new DeleteAclsFilter()
                .setResourceTypeFilter(dice.oneIn(2) ? ANY : acl.resourceType())
                .setResourceNameFilter(dice.oneIn(2) ? null : acl.resourceName())
                .setPatternTypeFilter(dice.any(ANY, (byte) 2, acl.resourcePatternType()))
                .setPrincipalFilter(acl.principal())
                .setHostFilter(dice.oneIn(4) ? acl.host() : null)
                .setOperation(dice.oneIn(4) ? acl.operation() : ANY)
                .setPermissionType(dice.oneIn(4) ? acl.permissionType() : ANY);
    }

    void create(Dice dice) {
        create(dice.few(() -> acl(dice)));
        settle();
    }

    void create(List<AclCreation> acls) {
        remember(acls);
        expectRefusals(acls);
        client.call(new CreateAclsRequestData().setCreations(acls));
    }

    /** So that {@link #tearDown} removes them. */
    void remember(List<AclCreation> acls) {
        acls.forEach(acl -> principals.add(acl.principal()));
    }

    void delete(Dice dice) {
        client.<DeleteAclsResponseData>call(
                new DeleteAclsRequestData().setFilters(dice.few(() -> filter(dice))),
                client.version(ApiKeys.DELETE_ACLS),
                response -> response.filterResults().forEach(result -> sort(result.matchingAcls())));
        settle();
    }

    private void settle() {
        if (client.hasTag(Client.UNDONE)) {
            topics.awaitApplied();
            tearDown();
        }
        topics.awaitApplied();
    }

    void describe(Dice dice) {
        DeleteAclsFilter filter = filter(dice);
        client.<DescribeAclsResponseData>call(
                new DescribeAclsRequestData()
                        .setResourceTypeFilter(filter.resourceTypeFilter())
                        .setResourceNameFilter(filter.resourceNameFilter())
                        .setPatternTypeFilter(filter.patternTypeFilter())
                        .setPrincipalFilter(filter.principalFilter())
                        .setHostFilter(filter.hostFilter())
                        .setOperation(filter.operation())
                        .setPermissionType(filter.permissionType()),
                client.version(ApiKeys.DESCRIBE_ACLS),
                response -> {
                    response.resources().forEach(resource -> sort(resource.acls()));
                    sort(response.resources());
                });
    }

    /** Whether the caller is a user who may not describe the topic. */
    static boolean isHidden(Client client, String topic) {
        if (!client.hasTag(Client.AS_USER)) {
            return false;
        }
        var request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(topic)));
        return client.<MetadataResponseData>ask(client.caller(), request).topics().stream()
                .anyMatch(found -> found.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }

    /** Whether the caller is a user, and an ACL of this sequence allows the operation on the cluster. */
    static boolean hasClusterGrant(Client client, AclOperation operation) {
        if (!client.hasTag(Client.AS_USER)) {
            return false;
        }
        DescribeAclsResponseData allowed = client.ask(new DescribeAclsRequestData()
                .setResourceTypeFilter((byte) CLUSTER)
                .setResourceNameFilter(null)
                .setPatternTypeFilter(ANY)
                .setPrincipalFilter(null)
                .setHostFilter(null)
                .setOperation(ANY)
                .setPermissionType(AclPermissionType.ALLOW.code()));
        return allowed.resources().stream()
                .flatMap(resource -> resource.acls().stream())
                .filter(acl -> client.names.isOwn(acl.principal().replaceFirst("^User:", "")))
                .anyMatch(acl -> acl.operation() == operation.code() || acl.operation() == AclOperation.ALL.code());
    }

    private void sort(List<?> elements) {
        elements.sort(Comparator.comparing(element -> client.names.withoutPrefix(element.toString())));
    }

    void tearDown() {
        client.ask(new DeleteAclsRequestData()
                .setFilters(principals.stream()
                        .map(principal -> new DeleteAclsFilter()
                                .setResourceTypeFilter(ANY)
                                .setResourceNameFilter(null)
                                .setPatternTypeFilter(ANY)
                                .setPrincipalFilter(principal)
                                .setHostFilter(null)
                                .setOperation(ANY)
                                .setPermissionType(ANY))
                        .toList()));
    }
}
