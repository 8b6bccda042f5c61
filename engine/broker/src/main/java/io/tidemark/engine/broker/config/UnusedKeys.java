// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The keys of Kafka's brokers that a node can do without. Any other key that is not a setting is refused, so a key belongs here
 * only with the values whose absence weakens neither safety nor security.
 */
final class UnusedKeys {
    private static final String NEVER = String.valueOf(Long.MAX_VALUE);
    private static final String AT_DEFAULT = "the value asks for nothing beyond the default";

    /** A value that has swallowed the next line, which may be a setting that matters. */
    private static final Pattern HOLDS_SETTING = Pattern.compile("[a-z]\\.[a-z]+\\s*=");

    /** By name, or by a prefix that ends in a dot. The first rule that finds the value harmless gives the reason. */
    private static final Map<String, List<Rule>> RULES = new LinkedHashMap<>();

    /** @param isHarmless given the key's value and all settings */
    private record Rule(String reason, BiPredicate<String, Map<String, String>> isHarmless) {}

    static {
        unused("threads are sized automatically, or by num.shards", """
                num.io.threads num.network.threads num.recovery.threads.per.data.dir num.replica.fetchers background.threads
                num.replica.alter.log.dirs.threads log.cleaner.threads group.coordinator.threads
                group.coordinator.background.threads""");
        unused("sockets and request queues are sized automatically", """
                socket.send.buffer.bytes socket.receive.buffer.bytes socket.listen.backlog.size socket.connection.setup.
                connections.max.idle.ms queued.max.requests queued.max.request.bytes request.timeout.ms
                max.incremental.fetch.session.cache.slots max.request.partition.size.limit fetch.purgatory.
                producer.purgatory. delete.records.purgatory. share.fetch.purgatory. controller.socket.timeout.ms""");
        unused("message.max.bytes limits a batch, and requests have built-in limits", """
                socket.request.max.bytes replica.fetch.max.bytes replica.fetch.response.max.bytes sasl.server.max.receive.size""");
        unused("replication needs no such tuning", """
                replica.fetch.backoff.ms replica.fetch.min.bytes replica.fetch.wait.max.ms replica.socket.
                replica.high.watermark.checkpoint.interval.ms unclean.leader.election.interval.ms""");
        unused("consumers with client.rack always read from a replica in their rack", "replica.selector.class");
        unused(
                "leaderships always return to their preferred replicas",
                "auto.leader.rebalance.enable leader.imbalance.");
        unused("controlled.shutdown.timeout.ms bounds a graceful stop", """
                controlled.shutdown.enable controlled.shutdown.max.retries controlled.shutdown.retry.backoff.ms""");
        unused("controller.quorum.voters lists the nodes that keep the metadata", """
                zookeeper. controller.quorum.bootstrap.servers controller.quorum.auto.join.enable
                broker.id.generation.enable reserved.broker.max.id""");
        unused("the quorum is tuned by the quorum.* settings", """
                controller.quorum.election. controller.quorum.fetch. controller.quorum.append.linger.ms
                controller.quorum.request.timeout.ms controller.quorum.retry.backoff.ms metadata.log. metadata.max.
                initial.broker.registration.timeout.ms""");
        unused("the metadata is stored in log.dirs", "metadata.log.dir");
        unused("`tidemark features` manages versions", """
                inter.broker.protocol.version log.message.format.version log.message.downconversion.enable""");
        unused("it tunes Kafka's log files", """
                log.index.interval.bytes log.index.size.max.bytes log.preallocate log.roll.jitter.hours log.roll.jitter.ms
                log.segment.delete.delay.ms log.flush.offset.checkpoint.interval.ms log.flush.scheduler.interval.ms
                log.flush.start.offset.checkpoint.interval.ms log.cleaner.backoff.ms log.cleaner.dedupe.buffer.size
                log.cleaner.io. log.dir.failure.timeout.ms compression.gzip.level compression.lz4.level
                compression.zstd.level""");
        unused("coordinators need no such tuning", """
                offsets.commit.timeout.ms offsets.commit.required.acks offsets.load.buffer.size offset.metadata.max.bytes
                offsets.retention.check.interval.ms offsets.topic.compression.codec offsets.topic.segment.bytes
                group.coordinator.append.linger.ms group.coordinator.rebalance.protocols group.coordinator.new.enable
                group.consumer.assignors group.share.enable group.streams.
                transaction.abort. transaction.remove. transaction.partition. transaction.state.log.load.
                transaction.state.log.segment. producer.id.expiration.check.interval.ms""");
        unused("group.consumer.max.size limits the members of a group", "group.max.size");
        unused("metrics.listener serves the metrics, without plug-ins", """
                metric.reporters kafka.metrics. metrics.num.samples metrics.recording.level metrics.sample.window.ms
                auto.include.jmx.reporter""");
        unused("quotas have a fixed window", "quota.window. replication.quota.window. controller.quota.window.");
        unused(
                "a node accepts Kerberos tickets with its keytab, and has none to renew",
                "sasl.kerberos.kinit.cmd sasl.kerberos.min.time.before.relogin sasl.kerberos.ticket.");
        unused("nodes always verify host names", "ssl.endpoint.identification.algorithm");
        unused("the content of a store decides its type", "ssl.keystore.type ssl.truststore.type");
    }

    static {
        unused(
                "such a session ends when its credential expires or changes",
                String.join(" ", ListenerOverrides.MECHANISM_SESSIONS));
        unused("the tier needs no such tuning", """
                remote.fetch.max.wait.ms remote.list.offsets.request.timeout.ms remote.log.index.file.cache. remote.log.reader.
                remote.log.manager.task. remote.log.manager.thread.pool.size remote.log.manager.copier.thread.pool.size
                remote.log.manager.expiration.thread.pool.size remote.log.manager.follower.thread.pool.size
                remote.log.manager.copy.quota. remote.log.manager.fetch.quota.""");
        Rule minimum = new Rule(
                "internal topics follow min.insync.replicas, up to 2",
                (value, all) -> value.equals("1")
                        || (value.equals("2") && !"1".equals(all.get(ConfigKey.MIN_INSYNC_REPLICAS.name()))));
        add("transaction.state.log.min.isr", minimum);
        add("share.coordinator.state.topic.min.isr", minimum);
        unused("the group coordinator stores the state of share groups", "share.coordinator.");

        topicDefault("compression.type", "compression.type");
        topicDefault("unclean.leader.election.enable", "unclean.leader.election.enable");
        topicDefault("log.cleaner.min.cleanable.ratio", "min.cleanable.dirty.ratio");
        unusedAt("log.flush.interval.ms", NEVER);
        unusedAt("ssl.enabled.protocols", "TLSv1.2,TLSv1.3", "TLSv1.3,TLSv1.2");
    }

    static {
        String ahead = "timestamps may be at most one hour ahead; lift that with `tidemark config set"
                + " message.timestamp.after.max.ms=" + NEVER + "`";
        unusedAt("log.message.timestamp.after.max.ms", "3600000");
        for (String name : List.of("log.message.timestamp.after.max.ms", "log.message.timestamp.difference.max.ms")) {
            add(name, new Rule(ahead, (value, all) -> value.equals(NEVER)));
        }
    }

    private UnusedKeys() {}

    /** Why a node can ignore this entry of the settings; null if it is a setting, or must be refused. */
    static @Nullable String reason(String key, Map<String, String> all) {
        String name = ListenerOverrides.withoutListener(key);
        List<Rule> rules = RULES.get(name);
        if (rules == null) {
            rules = RULES.entrySet().stream()
                    .filter(each -> each.getKey().endsWith(".") && name.startsWith(each.getKey()))
                    .map(Map.Entry::getValue)
                    .findFirst()
                    .orElse(List.of(new Rule(AT_DEFAULT, (value, unused) -> KafkaDefaults.isDefault(name, value))));
        }
        String value = all.getOrDefault(key, "");
        if (ConfigKey.ALL.named(name) != null || HOLDS_SETTING.matcher(value).find()) {
            return null;
        }
        return rules.stream()
                .filter(rule -> rule.isHarmless.test(value, all))
                .map(Rule::reason)
                .findFirst()
                .orElse(null);
    }

    private static void add(String name, Rule rule) {
        RULES.computeIfAbsent(name, unused -> new ArrayList<>()).add(rule);
    }

    private static void unused(String reason, String names) {
        for (String name : names.split("\\s+", -1)) {
            add(name, new Rule(reason, (value, all) -> true));
        }
    }

    private static void topicDefault(String name, String topicConfig) {
        unused("set the default of all topics with `tidemark config set " + topicConfig + "=VALUE`", name);
    }

    private static void unusedAt(String name, String... values) {
        Set<String> harmless = Set.of(values);
        add(name, new Rule(AT_DEFAULT, (value, all) -> harmless.stream()
                .anyMatch(value.replace(" ", "")::equalsIgnoreCase)));
    }
}
