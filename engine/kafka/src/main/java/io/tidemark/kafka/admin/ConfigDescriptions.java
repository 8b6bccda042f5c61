// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.admin;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.broker.KafkaSettings;
import io.tidemark.engine.broker.NodeConfig;
import io.tidemark.engine.broker.config.ConfigKey;
import io.tidemark.engine.broker.config.NodeValues;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RejectedRequestException;
import io.tidemark.kafka.api.Entries;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.metadata.control.ReplicationThrottles;
import io.tidemark.metadata.control.StoredLimits;
import io.tidemark.metadata.control.TopicConfigKey;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.Sites;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.ConfigEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.jspecify.annotations.Nullable;

/** DescribeConfigs. A config's synonyms are its values at each level, starting with the one in force. */
final class ConfigDescriptions {

    private final BrokerContext broker;
    private final NodeValues explicit;
    private final AdminCalls calls;
    private final GroupConfigApis groups;
    private final LoggerApis loggers;

    ConfigDescriptions(BrokerContext broker, AdminCalls calls, GroupConfigApis groups, LoggerApis loggers) {
        this.loggers = loggers;
        this.groups = groups;
        this.broker = broker;
        this.calls = calls;
        Map<String, String> settings = new HashMap<>(broker.config().effective());
        NodeConfig.keys().stream().filter(broker.config()::isDefault).forEach(key -> settings.remove(key.name()));
        this.explicit = new NodeValues(settings);
    }

    CompletableFuture<DescribeConfigsResponseData> describe(KafkaCall call, DescribeConfigsRequestData request) {
        // A repeated resource must not multiply the response.
        Map<ConfigTarget, DescribeConfigsResource> wanted = new LinkedHashMap<>();
        request.resources()
                .forEach(resource -> wanted.putIfAbsent(
                        new ConfigTarget(resource.resourceType(), resource.resourceName()), resource));
        calls.limitDescriptions(wanted.size());
        DescribeConfigsResponseData response = new DescribeConfigsResponseData();
        wanted.forEach((target, resource) -> {
            DescribeConfigsResult result =
                    new DescribeConfigsResult().setResourceType(target.type()).setResourceName(target.name());
            List<String> names = Objects.requireNonNullElse(resource.configurationKeys(), List.of());
            try {
                result.setConfigs(select(configs(call, target, names), names, request))
                        .setErrorMessage(null);
            } catch (ApiException | RejectedRequestException refused) {
                Result failure = Result.refused(target.kind(), refused);
                result.setErrorCode(failure.code()).setErrorMessage(failure.message());
            }
            response.results().add(result);
        });
        return CompletableFuture.completedFuture(response);
    }

    private static List<DescribeConfigsResourceResult> select(
            List<DescribeConfigsResourceResult> all, List<String> names, DescribeConfigsRequestData request) {
        Set<String> wanted = new HashSet<>(names);
        return all.stream()
                .filter(config -> wanted.isEmpty() || wanted.contains(config.name()))
                .map(config -> request.includeSynonyms() ? config : config.setSynonyms(List.of()))
                .map(config -> request.includeDocumentation() ? config : config.setDocumentation(null))
                .toList();
    }

    private List<DescribeConfigsResourceResult> configs(KafkaCall call, ConfigTarget target, List<String> names) {
        if (target.isGroup()) {
            return groups.describe(call, target.name());
        } else if (target.isLoggers()) {
            return loggers.describe(call, target);
        } else if (target.isTopic()) {
            calls.authorizer()
                    .require(call.context(), Permission.TOPIC_DESCRIBE_CONFIGS, Entries.boundedName(target.name()));
        }
        String name = target.topic();
        if (target.isTopic()) {
            TopicImage topic = calls.image().topic(name);
            if (topic == null) {
                throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception("no topic \"" + name + "\"");
            }
            return ofTopic(topic.configs(), topic.partitions().get(0).replicas().size(), names);
        }
        calls.authorizer().require(call.context(), Permission.CLUSTER_DESCRIBE_CONFIGS, Authorizer.CLUSTER);
        if (!target.isOneBroker()) {
            return ofBroker(call, false).stream()
                    .filter(config -> config.configSource() == ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG.id())
                    .toList();
        } else if (!target.name().equals(String.valueOf(broker.identity().brokerId()))) {
            throw Errors.INVALID_REQUEST.exception("this is broker "
                    + broker.identity().brokerId() + "; send the request to the broker that it names");
        }
        return ofBroker(call, true);
    }

    /** The configs of a topic with these overrides. Those that Kafka lacks are included only if they are named. */
    List<DescribeConfigsResourceResult> ofTopic(Map<String, String> overrides, int replicaCount, List<String> named) {
        SortedMap<String, DescribeConfigsResourceResult> configs = new TreeMap<>();
        KafkaConfigs.keys()
                .filter(key -> !KafkaConfigs.isTidemarkOnly(key.name()) || named.contains(key.name()))
                .forEach(key -> putIfListed(configs, key, layered(key, overrides)));
        // The built-in default adapts to the topic.
        DescribeConfigsResourceResult minimum =
                Objects.requireNonNull(configs.get(TopicConfigs.MIN_IN_SYNC_REPLICAS.name()));
        if (isDefault(minimum)) {
            minimum.setValue(String.valueOf(Math.min(replicaCount, Integer.parseInt(minimum.value()))));
        }
        return List.copyOf(configs.values());
    }

    private static void putIfListed(
            Map<String, DescribeConfigsResourceResult> configs,
            TopicConfigKey<?> key,
            DescribeConfigsResourceResult config) {
        if (!KafkaConfigs.isUnlisted(key.name()) || !isDefault(config)) {
            configs.put(config.name(), config);
        }
    }

    private static boolean isDefault(DescribeConfigsResourceResult config) {
        return config.configSource() == ConfigSource.DEFAULT_CONFIG.id();
    }

    private List<DescribeConfigsResourceResult> ofBroker(KafkaCall call, boolean withOwn) {
        SortedMap<String, DescribeConfigsResourceResult> configs = new TreeMap<>();
        Map<String, String> settings = new HashMap<>(broker.config().effective());
        settings.putAll(listeners(call));
        for (NodeConfig.Key key : NodeConfig.keys()) {
            String value = settings.getOrDefault(key.name(), "");
            ConfigSource source =
                    broker.config().isDefault(key) ? ConfigSource.DEFAULT_CONFIG : ConfigSource.STATIC_BROKER_CONFIG;
            configs.put(
                    key.name(),
                    entry(List.of(level(key.name(), value, source)), key.documentation())
                            .setReadOnly(true));
        }
        KafkaConfigs.keys()
                .filter(key -> !KafkaConfigs.isTopicOnly(key.name()))
                .forEach(key -> putIfListed(configs, key, layered(key, null)));
        for (String rate : ReplicationThrottles.RATES) {
            List<DescribeConfigsSynonym> levels = rateLevels(rate, withOwn);
            if (!levels.isEmpty()) {
                configs.put(
                        rate,
                        entry(levels, "A replication throttle in bytes per second.")
                                .setConfigType(ConfigType.LONG.id()));
            }
        }
        StoredLimits.ALL.forEach(limit -> configs.put(limit, limit(limit, withOwn)));
        capDefaults(configs);
        String primary = Sites.primary(calls.image());
        if (primary != null) {
            configs.put(
                    Sites.PRIMARY_RACK,
                    entry(
                            List.of(level(Sites.PRIMARY_RACK, primary, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG)),
                            Sites.DOCUMENTATION));
            DescribeConfigsResourceResult factor =
                    Objects.requireNonNull(configs.get(ConfigKey.DEFAULT_REPLICATION_FACTOR.name()));
            set(factor, Sites.defaultFactor(calls.image(), Integer.parseInt(factor.value())));
        }
        return List.copyOf(configs.values());
    }

    /**
     * The defaults of a new topic adapt to a small cluster, and health checks compare them with the number of brokers. Fenced
     * brokers count, as they do when a topic is created. A stored value is read back as it was set.
     */
    private void capDefaults(Map<String, DescribeConfigsResourceResult> configs) {
        int brokers = Math.max(1, calls.image().brokers().size());
        DescribeConfigsResourceResult minimum =
                Objects.requireNonNull(configs.get(TopicConfigs.MIN_IN_SYNC_REPLICAS.name()));
        if (minimum.configSource() != ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG.id()) {
            cap(minimum, brokers);
        }
        if (KafkaSettings.defaultReplicationFactor(broker.config()) == 0) {
            cap(Objects.requireNonNull(configs.get(ConfigKey.DEFAULT_REPLICATION_FACTOR.name())), brokers);
        }
    }

    private static void cap(DescribeConfigsResourceResult config, int max) {
        set(config, Math.min(max, Integer.parseInt(config.value())));
    }

    private static void set(DescribeConfigsResourceResult config, int number) {
        String value = String.valueOf(number);
        config.setValue(value).synonyms().get(0).setValue(value);
    }

    private DescribeConfigsResourceResult limit(String name, boolean withOwn) {
        boolean isRate = StoredLimits.TIER_RATES.contains(name);
        Map<String, String> stored = calls.image().clusterConfigs();
        List<ConfigEntry> levels = isRate
                ? ConfigKey.TIER.levels(explicit, stored, name)
                : ConfigKey.CONNECTIONS.levels(explicit, stored, name);
        ConfigType number = isRate ? ConfigType.LONG : ConfigType.INT;
        return entry(
                        levels.stream()
                                .map(level -> level(
                                        name,
                                        level.getValue(),
                                        level.getName().equals(name)
                                                ? source(level)
                                                : ConfigSource.DYNAMIC_BROKER_CONFIG))
                                .filter(level -> withOwn || level.source() != ConfigSource.DYNAMIC_BROKER_CONFIG.id())
                                .toList(),
                        levels.get(0).getDocumentation())
                .setConfigType((name.equals(StoredLimits.OVERRIDES) ? ConfigType.STRING : number).id());
    }

    private static ConfigSource source(ConfigEntry level) {
        return switch (level.getSource()) {
            case CONFIG_SOURCE_TOPIC -> ConfigSource.TOPIC_CONFIG;
            case CONFIG_SOURCE_CLUSTER -> ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG;
            case CONFIG_SOURCE_NODE -> ConfigSource.STATIC_BROKER_CONFIG;
            default -> ConfigSource.DEFAULT_CONFIG;
        };
    }

    /** The listener that the request came through, in Kafka's spelling. */
    private Map<String, String> listeners(KafkaCall call) {
        KafkaSettings named = KafkaSettings.named(broker.config()).get(call.listener());
        if (named != null) {
            return listeners(call.listener() + "://", named);
        }
        KafkaSettings listener = Objects.requireNonNull(
                call.listener().equals(BrokerListeners.KAFKA)
                        ? KafkaSettings.of(broker.config())
                        : KafkaSettings.ofClientPort(broker.config()));
        String protocol = "PLAINTEXT://";
        if (broker.loops().tls() != null) {
            protocol = "true".equals(broker.config().effective().get("authentication.required"))
                    ? "SASL_SSL://"
                    : "SSL://";
        }
        return listeners(protocol, listener);
    }

    private static Map<String, String> listeners(String protocol, KafkaSettings listener) {
        return Map.of(
                "listeners",
                protocol + listener.listener().toString().replace("*", ""),
                "advertised.listeners",
                protocol + listener.advertisedListener());
    }

    private List<DescribeConfigsSynonym> rateLevels(String rate, boolean withOwn) {
        Map<String, String> stored = calls.image().clusterConfigs();
        String own =
                stored.get(ReplicationThrottles.configName(broker.identity().brokerId(), rate));
        String shared = stored.get(rate);
        List<DescribeConfigsSynonym> levels = new ArrayList<>();
        if (withOwn && own != null) {
            levels.add(level(rate, own, ConfigSource.DYNAMIC_BROKER_CONFIG));
        }
        if (shared != null) {
            levels.add(level(rate, shared, ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG));
        }
        return levels;
    }

    /** A topic's config, or with null the broker's default for it. */
    private DescribeConfigsResourceResult layered(TopicConfigKey<?> key, @Nullable Map<String, String> overrides) {
        String brokerName = KafkaConfigs.brokerName(key.name());
        List<DescribeConfigsSynonym> levels = new ArrayList<>();
        for (ConfigEntry level : calls.requests().configs().levels(key, overrides)) {
            ConfigSource source = source(level);
            levels.add(level(source == ConfigSource.TOPIC_CONFIG ? key.name() : brokerName, level.getValue(), source));
        }
        boolean listsDefault = overrides == null || KafkaConfigs.hasDefaultSynonym(key.name());
        return entry(levels, key.documentation())
                .setSynonyms(levels.stream()
                        .filter(level -> listsDefault || level.source() != ConfigSource.DEFAULT_CONFIG.id())
                        .toList())
                .setName(overrides == null ? brokerName : key.name())
                .setConfigType(type(key).id());
    }

    private static ConfigType type(TopicConfigKey<?> key) {
        Object value = key.parser().apply(key.defaultText());
        if (value instanceof Long) {
            return key.equals(TopicConfigs.SEGMENT_BYTES) ? ConfigType.INT : ConfigType.LONG;
        } else if (value instanceof Integer) {
            return ConfigType.INT;
        } else if (value instanceof Double) {
            return ConfigType.DOUBLE;
        } else if (value instanceof Boolean) {
            return ConfigType.BOOLEAN;
        }
        return KafkaConfigs.isList(key.name()) ? ConfigType.LIST : ConfigType.STRING;
    }

    private static DescribeConfigsResourceResult entry(List<DescribeConfigsSynonym> levels, String documentation) {
        DescribeConfigsSynonym inForce = levels.get(0);
        return new DescribeConfigsResourceResult()
                .setName(inForce.name())
                .setValue(inForce.value())
                .setConfigSource(inForce.source())
                .setConfigType(ConfigType.STRING.id())
                .setSynonyms(levels)
                .setDocumentation(documentation);
    }

    private static DescribeConfigsSynonym level(String name, String value, ConfigSource source) {
        return new DescribeConfigsSynonym().setName(name).setValue(value).setSource(source.id());
    }
}
