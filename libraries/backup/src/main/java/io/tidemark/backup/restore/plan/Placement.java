// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.TopicIds;
import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.restore.plan.Destination.Action;
import io.tidemark.backup.restore.plan.SourceSelection.Source;
import io.tidemark.v1.TopicDescription;
import io.tidemark.v1.TopicFence;
import io.tidemark.v1.TopicState;
import io.tidemark.warning.WarningCode;
import io.tidemark.wire.ReservedNames;
import io.tidemark.wire.SiteDefaults;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Fits topics into the target cluster: their names, earlier attempts, replication factors and configs. */
final class Placement {
    private static final String MIN_ISR = "min.insync.replicas";
    private static final String MIN_RACKS = "min.insync.racks";

    private final TargetState target;
    private final RestoreOptions options;
    private final PlanFindings findings;
    private final Map<String, TopicDescription> byName = new TreeMap<>();
    private final Map<UUID, TopicDescription> unfinished = new TreeMap<>();
    private final Map<String, String> claimedBy = new TreeMap<>();

    Placement(TargetState target, RestoreOptions options, PlanFindings findings) {
        this.target = target;
        this.options = options;
        this.findings = findings;
        for (TopicDescription topic : target.topics()) {
            byName.put(TopicNames.collisionKey(topic.getName()), topic);
            RestoreOwner.ofUnfinished(topic).ifPresent(owner -> unfinished.put(owner.content(), topic));
        }
    }

    TopicPlan place(Source source, String name, RestoreOwner owner, List<LogRange> ranges) {
        String sourceName = source.settings().name();
        String rival = claimedBy.put(TopicNames.collisionKey(name), sourceName);
        if (rival != null) {
            findings.refuse(WarningCode.NAME_COLLISION.of(
                    name,
                    "Topics " + rival + " and " + sourceName + " would both be restored as " + name
                            + ". Change --rename or --topic."));
        }
        TopicDescription resumed = unfinished.remove(owner.content());
        Destination destination = destination(sourceName, name, owner, resumed);
        Optional<ReplacedSettings> replaced = Optional.ofNullable(byName.get(TopicNames.collisionKey(name)))
                .filter(holder -> destination.replaced() != null)
                .map(holder -> ReplacedSettings.of(holder, source));
        int factor = resumed == null
                ? replicationFactor(source.settings(), replaced)
                : resumed.getPartitions(0).getReplicasCount();
        boolean readOnly = source.settings().readOnly() != null;
        if (readOnly) {
            findings.add(
                    WarningCode.RESTORED_READ_ONLY.of(
                            sourceName,
                            "Topic " + sourceName
                                    + " was read-only and is restored read-only. Change that with 'tidemark topic set-state'."));
        }
        return new TopicPlan(
                source.id(),
                sourceName,
                destination,
                factor,
                resumed == null ? configs(source.settings(), factor, replaced) : resumed.getConfigsMap(),
                ranges,
                readOnly);
    }

    /** Checks what concerns all topics together. */
    void finish(List<TopicPlan> topics) {
        unfinished
                .values()
                .forEach(topic -> findings.add(WarningCode.OTHER_RESTORE_UNFINISHED.of(
                        topic.getName(),
                        "Topic " + topic.getName()
                                + " belongs to another unfinished restore. Delete it if that restore was abandoned.")));
        if (options.scratchPrefix().isEmpty()) {
            // A diverged topic keeps its fence after the writes have returned.
            target.topics().stream()
                    .filter(topic -> !topic.getStatus().getOwner().equals(ReservedNames.DIVERGED_OWNER))
                    .flatMap(topic -> fenceOf(topic).stream())
                    .findFirst()
                    .ifPresent(link -> findings.caveat(WarningCode.SITE_NOT_ACTIVE.of(
                            "Link " + link + " has made topics of this cluster read-only. If the"
                                    + " applications run at its site, they do not see what is restored here.")));
        }
        if (options.replicationFactor() > target.brokerCount()) {
            findings.refuse(WarningCode.TOO_FEW_BROKERS.of("The replication factor " + options.replicationFactor()
                    + " exceeds the number of brokers, " + target.brokerCount() + ". Choose a lower one."));
        }
        if (options.has(RestoreOptions.Flag.FROM_TIER)
                && !(target.hasTier() && options.scratchPrefix().isEmpty())) {
            findings.refuse(
                    WarningCode.TIER_UNAVAILABLE.of(
                            target.hasTier()
                                    ? "A drill cannot restore from the tier, because it would take the objects of the running cluster."
                                    : "--from-tier needs tiered storage. Give every broker the lost cluster's remote.log.storage.url."));
        }
        long needed = topics.stream()
                .filter(topic -> topic.destination().action() == Action.CREATE)
                .mapToLong(topic -> TieredTopics.diskBytes(topic) * topic.replicationFactor())
                .sum();
        long usable = target.usableBytes().orElse(Long.MAX_VALUE);
        if (needed > usable) {
            String text = "The restore needs up to " + (needed >> 20) + " MiB for all replicas, but the brokers have "
                    + (usable >> 20) + " MiB free.";
            if (options.byRecordTime()) {
                findings.add(WarningCode.SPACE_MAY_NOT_SUFFICE.of(text));
            } else {
                findings.refuse(WarningCode.NOT_ENOUGH_SPACE.of(
                        text + " Add space, select fewer topics or lower --replication-factor."));
            }
        }
    }

    private Destination destination(
            String sourceName, String name, RestoreOwner owner, @Nullable TopicDescription resumed) {
        TopicDescription holder = byName.get(TopicNames.collisionKey(name));
        Destination.Replaced replaced = null;
        if (holder != null && !holder.equals(resumed)) {
            boolean isOurs = RestoreOwner.of(holder)
                    .filter(found -> found.content().equals(owner.content()))
                    .isPresent();
            if (isOurs && resumed == null && !options.has(RestoreOptions.Flag.REPLACE)) {
                findings.add(
                        WarningCode.ALREADY_RESTORED.of(
                                name,
                                "Topic " + name
                                        + " was already restored to this point and may have changed since. Pass --replace --again to restore it again."));
                return continued(Action.DONE, name, holder, null);
            }
            replaced = replace(sourceName, name, holder);
        }
        if (resumed != null) {
            return continued(Action.RESUME, name, resumed, replaced);
        }
        String workingName = replaced == null ? name : TopicNames.tagged(name, "restoring", owner.content());
        return new Destination(Action.CREATE, name, workingName, owner.text(), null, replaced);
    }

    private static Destination continued(
            Action action, String name, TopicDescription topic, Destination.@Nullable Replaced replaced) {
        return new Destination(
                action, name, topic.getName(), topic.getStatus().getOwner(), TopicIds.of(topic.getTopicId()), replaced);
    }

    private Destination.@Nullable Replaced replace(String sourceName, String name, TopicDescription holder) {
        TopicState state = holder.getStatus().getState();
        String rename = "--rename " + sourceName + "=NEW";
        if (!holder.getName().equals(name)) {
            findings.refuse(WarningCode.NAME_COLLISION.of(
                    name,
                    "Topic " + name + " collides with " + holder.getName()
                            + ": names must differ in more than '.' and '_'. Pass " + rename + "."));
        } else if (state == TopicState.TOPIC_STATE_RESTORING) {
            RestoreOwner.of(holder).ifPresent(other -> unfinished.remove(other.content()));
            findings.refuse(
                    WarningCode.OTHER_RESTORE_HOLDS_NAME.of(
                            name,
                            "Topic " + name
                                    + " belongs to an unfinished restore with other contents. Repeat that command to resume it, or delete the topic."));
        } else if (state == TopicState.TOPIC_STATE_MIRROR || state == TopicState.TOPIC_STATE_PROMOTING) {
            findings.refuse(WarningCode.TOPIC_IS_MIRROR.of(
                    name,
                    "Topic " + name + " is a mirror. Restore it on the link's source and then run"
                            + " 'tidemark mirror resync' here, or fail over first, or pass " + rename + "."));
        } else if (fenceOf(holder).isPresent()) {
            findings.refuse(WarningCode.NAME_RESERVED_BY_LINK.of(
                    name,
                    "Topic " + name + " was made read-only by link "
                            + fenceOf(holder).orElseThrow()
                            + ", and replacing it would make two sites writable. Restore it on the active site, or pass "
                            + rename + " with a name that the link does not select."));
        } else if (!options.has(RestoreOptions.Flag.REPLACE)) {
            findings.refuse(WarningCode.TOPIC_EXISTS.of(
                    name,
                    "Topic " + name + " already exists. Pass " + rename
                            + " to restore beside it, or --replace to rename it aside."));
        } else {
            UUID id = TopicIds.of(holder.getTopicId());
            return new Destination.Replaced(id, holder.getStatus().getOwner(), TopicNames.replaced(name, id));
        }
        return null;
    }

    /** The link that keeps a topic read-only because its writers have moved to another site. */
    private static Optional<String> fenceOf(TopicDescription topic) {
        return topic.getStatus().getFencesList().stream()
                .filter(fence -> fence.getActive() && topic.getStatus().getState() == TopicState.TOPIC_STATE_READ_ONLY)
                .map(TopicFence::getHolder)
                .findFirst();
    }

    private int replicationFactor(TopicSettings source, Optional<ReplacedSettings> replaced) {
        if (options.replicationFactor() > 0) {
            return options.replicationFactor();
        }
        int wanted = replaced.map(topic -> topic.replicationFactor(source.replicationFactor()))
                .orElse(source.replicationFactor());
        if (replaced.isEmpty() && target.defaults().containsKey(SiteDefaults.PRIMARY_RACK)) {
            wanted = Math.max(wanted, SiteDefaults.REPLICATION_FACTOR);
        }
        int factor = Math.max(1, Math.min(wanted, target.brokerCount()));
        if (factor < wanted) {
            findings.add(WarningCode.SETTINGS_DIFFER.of(
                    source.name(),
                    "Topic " + source.name() + " gets replication factor " + factor + " instead of " + wanted
                            + ", because the cluster has too few brokers."));
        }
        return factor;
    }

    /** A value that the source inherited is set on the topic, unless this cluster has the same default. */
    private Map<String, String> configs(TopicSettings source, int factor, Optional<ReplacedSettings> replaced) {
        SortedMap<String, String> configs = new TreeMap<>(source.inheritedConfigs());
        configs.entrySet().removeAll(target.defaults().entrySet());
        configs.putAll(source.configs());
        replaced.ifPresent(topic -> topic.keep(configs, target.defaults(), findings));
        TieredTopics.fit(source.name(), configs, target, findings);
        if (!options.scratchPrefix().isEmpty()) {
            configs.put("delete.grace.ms", "0");
        }
        int minIsr = Integer.parseInt(configs.getOrDefault(MIN_ISR, "1").strip());
        if (minIsr > factor) {
            configs.put(MIN_ISR, String.valueOf(factor));
            findings.add(WarningCode.SETTINGS_DIFFER.of(
                    source.name(),
                    "Topic " + source.name() + " gets " + MIN_ISR + "=" + factor + " instead of " + minIsr + "."));
        }
        capRacks(source, configs, factor);
        SortedMap<String, String> adopted = new TreeMap<>(target.defaults());
        adopted.remove(SiteDefaults.PRIMARY_RACK);
        adopted.keySet().removeIf(config -> source.effective(config).isPresent());
        if (!adopted.isEmpty()) {
            findings.add(WarningCode.SETTINGS_DIFFER.of(
                    source.name(),
                    "Topic " + source.name() + " had built-in defaults where it now inherits " + adopted + "."));
        }
        return Collections.unmodifiableSortedMap(configs);
    }

    /** A restore after a disaster must not fail because fewer racks are left. */
    private void capRacks(TopicSettings source, Map<String, String> configs, int factor) {
        int wanted = Integer.parseInt(configs.getOrDefault(MIN_RACKS, "1").strip());
        int possible = Math.min(wanted, Math.min(factor, target.rackCount()));
        if (possible < wanted) {
            configs.put(MIN_RACKS, String.valueOf(possible));
            findings.add(WarningCode.SETTINGS_DIFFER.of(
                    source.name(),
                    "Topic " + source.name() + " gets " + MIN_RACKS + "=" + possible + " instead of " + wanted
                            + ", because its replicas cannot be required in more racks here."));
        }
        if (target.rackCount() == 1 && !target.defaults().containsKey(MIN_RACKS)) {
            // The cluster may not know the config, and 1 is its default.
            configs.remove(MIN_RACKS);
        }
    }
}
