// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.Setting;
import io.tidemark.config.Settings;
import io.tidemark.config.ValueType;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Translates the spellings of Kafka's {@code server.properties} that mean the same here, and explains those that do not. */
final class KafkaProperties {
    private static final String CONTROLLER = "CONTROLLER://";

    private final Map<String, String> values;
    private final List<String> problems;

    private KafkaProperties(Map<String, String> values, List<String> problems) {
        this.values = values;
        this.problems = problems;
    }

    /** Returns one source of settings under Tidemark's names, and adds to {@code problems} what cannot be translated. */
    static Map<String, String> translate(Map<String, String> given, List<String> problems) {
        KafkaProperties source = new KafkaProperties(new TreeMap<>(given), problems);
        source.values.replaceAll((name, value) -> value.strip());
        source.rename("broker.id", "node.id");
        source.rename("log.dir", "log.dirs");
        source.toMillis("log.retention.minutes", TimeUnit.MINUTES, "log.retention.ms");
        source.toMillis("log.retention.hours", TimeUnit.HOURS, "log.retention.ms");
        source.toMillis("log.roll.hours", TimeUnit.HOURS, "log.roll.ms");
        source.splitListeners();
        return source.values;
    }

    private void rename(String alias, String name) {
        String value = values.remove(alias);
        if (value != null) {
            set(name, value, alias);
        }
    }

    private void set(String name, String value, String origin) {
        String present = values.putIfAbsent(name, value);
        if (present != null && !present.equals(value)) {
            problems.add(origin + " conflicts with " + name + "; remove one of them");
        }
    }

    /** As in Kafka, the finest unit wins when several are set, and the others may then be 0. */
    private void toMillis(String alias, TimeUnit unit, String name) {
        String value = values.remove(alias);
        if (value == null) {
            return;
        }
        try {
            int least = values.containsKey(name) ? 0 : 1;
            long amount = new Setting<>(
                            alias, null, ValueType.unlimitedOr(ValueType.number(least, Integer.MAX_VALUE)), "")
                    .parse(value);
            values.putIfAbsent(name, Long.toString(amount < 0 ? -1 : unit.toMillis(amount)));
        } catch (IllegalArgumentException e) {
            problems.add(String.valueOf(e.getMessage()));
        }
    }

    /** Kafka lists the quorum's listener together with the client listener. */
    private void splitListeners() {
        List<String> entries = Stream.of(values.getOrDefault("listeners", "").split(",", -1))
                .map(String::strip)
                .toList();
        List<String> quorum =
                entries.stream().filter(entry -> entry.startsWith(CONTROLLER)).toList();
        if (entries.size() == 2 && quorum.size() == 1) {
            values.put("listeners", entries.get(1 - entries.indexOf(quorum.get(0))));
            set(
                    "controller.listener",
                    quorum.get(0).substring(CONTROLLER.length()),
                    "the CONTROLLER entry of listeners");
        }
    }

    static void addHints(Settings settings) {
        settings.hint("use message.max.bytes", "max.message.bytes");
        settings.hint(
                "internal topics follow min.insync.replicas, up to 2; raise that, or lower this key",
                "transaction.state.log.min.isr",
                "share.coordinator.state.topic.min.isr");
        settings.hint(
                "nodes load no plug-ins; remove it only if you can do without this one",
                "create.topic.policy.class.name",
                "alter.config.policy.class.name",
                "client.quota.callback.class",
                "principal.builder.class",
                "config.providers",
                "config.providers.");
        settings.hint(
                "set ssl.certificate.location and ssl.ca.location to PEM files or stores, with ssl.key.password.file and"
                        + " ssl.truststore.password.file",
                "ssl.keystore.",
                "ssl.truststore.",
                "ssl.key.password");
        settings.hint(
                "set ssl.client.ca.location to accept client certificates, and authentication.required=true to refuse"
                        + " anonymous clients",
                "ssl.client.auth");
        settings.hint(
                "nodes use TLS 1.2 or 1.3 and always verify host names; remove it",
                "ssl.protocol",
                "ssl.enabled.protocols",
                "ssl.cipher.suites");
        settings.hint(
                "remove it; records are fsynced before they are acknowledged, unless a topic has durability=replicated",
                "log.flush.");
        Map.of(
                        "log.cleanup.policy", "cleanup.policy",
                        "log.cleaner.delete.retention.ms", "delete.retention.ms",
                        "log.cleaner.min.compaction.lag.ms", "min.compaction.lag.ms",
                        "log.cleaner.max.compaction.lag.ms", "max.compaction.lag.ms",
                        "log.message.timestamp.type", "message.timestamp.type",
                        "log.message.timestamp.after.max.ms", "message.timestamp.after.max.ms",
                        "log.message.timestamp.before.max.ms", "message.timestamp.before.max.ms",
                        "log.message.timestamp.difference.max.ms", "message.timestamp.difference.max.ms")
                .forEach((name, config) -> settings.hint(
                        "remove it, and run `tidemark config set " + config + "=VALUE` before you create topics",
                        name));
        settings.hint("topics with cleanup.policy=compact are always compacted; remove it", "log.cleaner.enable");
        settings.hint(
                "this is a topic config: set its default with `tidemark config set`",
                "min.insync.racks",
                "unclean.",
                "durability",
                "cleanup.policy");
        settings.hint(
                "this setting of Kafka has no equivalent here; remove it only if you can do without it",
                KafkaDefaults.names().toArray(String[]::new));
    }
}
