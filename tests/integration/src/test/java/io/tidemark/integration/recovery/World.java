// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import io.tidemark.client.admin.MirrorAdmin;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the steps and checks of one history share: the clusters, the model and the links. One thread at a time. */
final class World implements AutoCloseable {
    final long seed;

    /** Begins the names of the history's topics, links and group. */
    final String prefix;

    final String group;
    final List<Link> links = new ArrayList<>();
    final Tally tally;

    final Causes causes = new Causes();
    final Set<Side> rolledBack = EnumSet.noneOf(Side.class);

    private final Map<Side, Site> sites;
    private final Map<Side, SiteModel> models = new EnumMap<>(Side.class);
    private final Map<Side, Wire> wires = new EnumMap<>(Side.class);
    private final Map<String, Family> families = new HashMap<>();
    private final List<String> notes = new ArrayList<>();

    World(long seed, Map<Side, Site> sites, Tally tally) {
        this.seed = seed;
        this.sites = sites;
        this.tally = tally;
        this.prefix = "h" + seed + "-";
        this.group = prefix + "group";
    }

    Site site(Side side) {
        return Objects.requireNonNull(sites.get(side));
    }

    Cluster cluster(Side side) {
        return (Cluster) site(side);
    }

    boolean isKafka(Side side) {
        return site(side) instanceof KafkaSite;
    }

    boolean isUp(Side side) {
        return site(side).isUp();
    }

    /** The sides that are up. */
    List<Side> up() {
        return Stream.of(Side.values()).filter(this::isUp).toList();
    }

    boolean bothUp() {
        return up().size() == 2;
    }

    SiteModel model(Side side) {
        return models.computeIfAbsent(side, absent -> new SiteModel());
    }

    Wire wire(Side side) {
        return wires.computeIfAbsent(side, absent -> new Wire(site(side).kafkaAddress()));
    }

    Family family(Listing topic) {
        return families.computeIfAbsent(topic.family(), name -> new Family());
    }

    String name(Step step) {
        return prefix + step.topic();
    }

    /** The link that is responsible for a topic. One that was split off has the topic's name. */
    Link linkOf(String topic) {
        return links.stream()
                .filter(link -> link.name.equals(topic))
                .findFirst()
                .orElse(links.get(0));
    }

    MirrorAdmin mirrors(Link link) {
        return cluster(link.target).admin().mirrors();
    }

    /** Whether the brokers may change the states and names of topics at any moment. */
    boolean isSwitching() {
        return links.stream().anyMatch(Link::isSwitching);
    }

    /** Whether they may change those of one topic. */
    boolean isSwitching(String topic) {
        return !links.isEmpty() && linkOf(topic).isSwitching();
    }

    /** Puts a side's model back to its snapshot, and notes what each partition has lost. */
    void rollBack(Side side) {
        List<Topic> before = Stream.concat(
                        model(side).topics.values().stream(),
                        model(side).deleted.stream().map(SiteModel.Deletion::topic))
                .toList();
        model(side).rollBack();
        rolledBack.add(side);
        for (Topic topic : before) {
            Topic after = model(side).topics.get(topic.id());
            if (after != null && topic.listing().isWritable()) {
                causes.onRollback(topic, after);
            }
        }
    }

    /** Adds a line to the report of a failure. */
    void note(String line) {
        notes.add(System.currentTimeMillis() + " " + line);
    }

    /** Closes the connections; later steps open new ones. */
    @Override
    public void close() {
        wires.values().forEach(Wire::close);
    }

    @Override
    public String toString() {
        return String.join("\n", notes) + "\n"
                + Stream.concat(
                                Stream.of(Side.values()).flatMap(side -> model(side).topics.values().stream()
                                        .map(topic -> side + " " + topic)),
                                links.stream().map(Link::toString))
                        .collect(Collectors.joining("\n"));
    }
}
