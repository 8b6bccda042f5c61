// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListConfigResourcesResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;

/** Changes, describes and lists the configs of a group that has no members. */
final class GroupConfigSteps {
    private static final byte GROUP = ConfigResource.Type.GROUP.id();

    /** Valid values, both sides of each bound, and wrong names and types. */
    private static final List<String> CONFIGS = List.of(
            "share.auto.offset.reset=earliest",
            "share.auto.offset.reset=by_duration:P1DT2.5S",
            "share.auto.offset.reset=by_duration:-PT1S",
            "share.auto.offset.reset=none",
            "share.isolation.level=read_committed",
            "share.isolation.level=READ_COMMITTED",
            "share.record.lock.duration.ms=14999",
            "share.record.lock.duration.ms=15000",
            "share.record.lock.duration.ms=60001",
            "share.record.lock.duration.ms=20s",
            "share.delivery.count.limit=1",
            "share.delivery.count.limit=10",
            "share.delivery.count.limit=11",
            "share.partition.max.record.locks=100",
            "share.partition.max.record.locks=4001",
            "share.renew.acknowledge.enable=false",
            "share.renew.acknowledge.enable=no",
            "share.session.timeout.ms=44999",
            "share.session.timeout.ms=60000",
            "share.heartbeat.interval.ms=15001",
            "consumer.session.timeout.ms=50000",
            "consumer.session.timeout.ms=60001",
            "consumer.heartbeat.interval.ms=4999",
            "streams.num.standby.replicas=2",
            "streams.num.standby.replicas=3",
            "errors.deadletterqueue.topic.name=dlq.jobs",
            "errors.deadletterqueue.topic.name=__jobs",
            "errors.deadletterqueue.copy.record.enable=true",
            "retention.ms=1");

    private final Client client;
    private final TopicSteps topics;

    GroupConfigSteps(Client client, TopicSteps topics) {
        this.client = client;
        this.topics = topics;
    }

    static IncrementalAlterConfigsRequestData change(String group, String name, String value, int operation) {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(GROUP)
                .setResourceName(group);
        resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(name)
                        .setValue(value)
                        .setConfigOperation((byte) operation));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        return request;
    }

    /** With no configs, it removes all that the group has. */
    static AlterConfigsRequestData replacement(String group, Map<String, String> configs) {
        var resource = new AlterConfigsRequestData.AlterConfigsResource()
                .setResourceType(GROUP)
                .setResourceName(group);
        configs.forEach((name, value) -> resource.configs()
                .add(new AlterConfigsRequestData.AlterableConfig().setName(name).setValue(value)));
        var request = new AlterConfigsRequestData();
        request.resources().add(resource);
        return request;
    }

    void alter(Dice dice) {
        String group = client.names.of("configured-" + dice.seed());
        // The seed 0 tries every config.
        List<String> chosen = dice.seed() == 0 ? CONFIGS : dice.few(() -> CONFIGS.get(dice.below(CONFIGS.size())));
        Set<String> names = new TreeSet<>(Set.of("share.delivery.count.limit"));
        for (String config : chosen) {
            String[] parts = config.split("=", -1);
            names.add(parts[0]);
            if (dice.seed() == 0) {
                client.call(change(group, parts[0], parts[1], 0));
            } else if (dice.oneIn(4)) {
                client.call(replacement(group, Map.of(parts[0], parts[1])).setValidateOnly(dice.oneIn(5)));
            } else {
                client.call(change(dice.mostly(group, ""), parts[0], parts[1], dice.any(0, 0, 0, 1, 2))
                        .setValidateOnly(dice.oneIn(5)));
            }
        }
        topics.awaitApplied();
        DescribeConfigsRequestData describe = new DescribeConfigsRequestData()
                .setIncludeSynonyms(dice.oneIn(2))
                .setResources(List.of(new DescribeConfigsResource()
                        .setResourceType(GROUP)
                        .setResourceName(dice.mostly(group, ""))
                        .setConfigurationKeys(List.copyOf(names))));
        client.<DescribeConfigsResponseData>call(
                describe, client.version(ApiKeys.DESCRIBE_CONFIGS), response -> response.results().stream()
                        .flatMap(result -> result.configs().stream())
                        .filter(config -> Broker.KAFKA_GROUP_DEFAULTS.containsKey("group." + config.name()))
                        .forEach(GroupConfigSteps::showAsBuiltIn));
        list(group, dice);
        client.ask(replacement(group, Map.of()));
    }

    /** Tidemark gets Kafka's built-in default from a broker setting, and says so. */
    private static void showAsBuiltIn(DescribeConfigsResourceResult config) {
        byte ofBroker = ConfigSource.STATIC_BROKER_CONFIG.id();
        if (config.configSource() == ofBroker) {
            config.setConfigSource(ConfigSource.DEFAULT_CONFIG.id());
        }
        List<DescribeConfigsSynonym> synonyms = new ArrayList<>(config.synonyms());
        int last = synonyms.size() - 1;
        if (last > 0 && synonyms.get(last - 1).source() == ofBroker) {
            synonyms.get(last).setValue(synonyms.get(last - 1).value());
            synonyms.remove(last - 1);
            config.setSynonyms(synonyms);
        }
    }

    private void list(String group, Dice dice) {
        client.call(new ListConfigResourcesRequestData(), (short) 0);
        client.<ListConfigResourcesResponseData>call(
                new ListConfigResourcesRequestData().setResourceTypes(List.of(dice.oneIn(4) ? (byte) 99 : GROUP)),
                (short) 1,
                response -> response.configResources()
                        .removeIf(each -> !each.resourceName().equals(group)));
    }
}
