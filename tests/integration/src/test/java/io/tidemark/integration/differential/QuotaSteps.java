// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** Quotas of two users, and of the default user. The rates are too high to throttle a sequence. */
final class QuotaSteps {
    /** The user whose quota {@link TopicSteps#awaitApplied} changes. */
    static final String BARRIER = "barrier";

    private static final String USER = "user";
    private static final String PRODUCER_RATE = "producer_byte_rate";
    private static final String CONSUMER_RATE = "consumer_byte_rate";

    private final Client client;
    private final TopicSteps topics;

    QuotaSteps(Client client, TopicSteps topics) {
        this.client = client;
        this.topics = topics;
    }

    static boolean set(Client client, String user, double rate) {
        EntryData entry = new EntryData()
                .setEntity(List.of(entity(USER, user)))
                .setOps(List.of(new OpData().setKey(PRODUCER_RATE).setValue(rate)));
        return client
                .<AlterClientQuotasResponseData>ask(new AlterClientQuotasRequestData().setEntries(List.of(entry)))
                .entries()
                .stream()
                .anyMatch(result -> result.errorCode() == 0);
    }

    static boolean has(Client client, String user, double rate) {
        DescribeClientQuotasResponseData found = client.ask(new DescribeClientQuotasRequestData()
                .setComponents(List.of(new ComponentData().setEntityType(USER).setMatch(user))));
        return found.entries() != null
                && found.entries().stream()
                        .anyMatch(entry -> entry.values().get(0).value() == rate);
    }

    private static EntityData entity(String type, @Nullable String name) {
        return new EntityData().setEntityType(type).setEntityName(name);
    }

    private @Nullable String name(Dice dice) {
        return client.ownsSharedNames() && dice.oneIn(3) ? null : client.names.of(dice.any("q1", "q2"));
    }

    void alter(Dice dice) {
        List<EntityData> entity = List.of(entity(USER, name(dice)));
        if (dice.oneIn(8)) {
            EntityData clientId = entity("client-id", client.names.of("app"));
            entity = dice.any(
                    List.of(),
                    List.of(entity(USER, "")),
                    List.of(entity("other", "x")),
                    List.of(clientId),
                    List.of(entity.get(0), clientId));
            if (entity.contains(clientId)) {
                client.tag("other-quota", client.tag(Client.UNDONE, entity));
            }
        }
        List<OpData> changes = dice.few(() -> new OpData()
                .setKey(
                        dice.isOdd()
                                ? client.tag("other-quota", client.tag(Client.UNDONE, "request_percentage"))
                                : dice.mostly(dice.any(PRODUCER_RATE, CONSUMER_RATE), "other"))
                .setValue(dice.oneIn(8) ? dice.any(0.0, -1.0, 1e10 + 0.5) : dice.any(1e10, 2e10))
                .setRemove(dice.oneIn(4)));
        client.call(new AlterClientQuotasRequestData()
                .setEntries(List.of(new EntryData().setEntity(entity).setOps(changes)))
                .setValidateOnly(dice.oneIn(5)));
        topics.awaitApplied();
        if (client.hasTag(Client.UNDONE)) {
            tearDown();
            topics.awaitApplied();
        }
        describe(dice);
    }

    private void describe(Dice dice) {
        List<ComponentData> components = new ArrayList<>();
        for (int left = dice.any(0, 1, 1, 1, 2); left > 0; left--) {
            byte match = dice.mostly(dice.below(3), 9).byteValue();
            components.add(new ComponentData()
                    .setEntityType(dice.oneIn(5) ? dice.any("client-id", "ip", "other", "") : USER)
                    .setMatchType(match)
                    .setMatch((match == 0) != dice.isOdd() ? name(dice) : null));
        }
        client.<DescribeClientQuotasResponseData>call(
                new DescribeClientQuotasRequestData().setComponents(components).setStrict(dice.oneIn(2)),
                client.version(ApiKeys.DESCRIBE_CLIENT_QUOTAS),
                response -> response.setEntries(own(response).stream()
                        .filter(entry -> !client.names
                                .of(BARRIER)
                                .equals(entry.entity().get(0).entityName()))
                        .toList()));
    }

    private List<DescribeClientQuotasResponseData.EntryData> own(DescribeClientQuotasResponseData response) {
        return Stream.ofNullable(response.entries())
                .flatMap(List::stream)
                .filter(entry -> entry.entity().stream()
                        .allMatch(part -> part.entityName() == null
                                ? client.ownsSharedNames()
                                : client.names.isOwn(part.entityName())))
                .sorted(Comparator.comparing(entry -> client.names.withoutPrefix(entry.entity().stream()
                        .map(Object::toString)
                        .sorted()
                        .toList()
                        .toString())))
                .toList();
    }

    void tearDown() {
        List<EntryData> entries = own(client.ask(new DescribeClientQuotasRequestData())).stream()
                .map(entry -> new EntryData()
                        .setEntity(entry.entity().stream()
                                .map(part -> entity(part.entityType(), part.entityName()))
                                .toList())
                        .setOps(entry.values().stream()
                                .map(value -> new OpData().setKey(value.key()).setRemove(true))
                                .toList()))
                .toList();
        client.ask(new AlterClientQuotasRequestData().setEntries(entries));
    }
}
