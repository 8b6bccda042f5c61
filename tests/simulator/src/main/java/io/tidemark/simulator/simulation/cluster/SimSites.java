// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/** Sites 0 and 1 are the two racks of the brokers, each with a voter. Site 2 has only a voter. Clients reach every site. */
public record SimSites(Stage stage) {
    public static final int THIRD = 2;

    public static int of(int broker) {
        return broker % 2;
    }

    public static String rack(int site) {
        return site == THIRD ? "third" : SimBroker.rackOf(site);
    }

    public static int voter(int site) {
        return SimNetwork.FIRST_VOTER + site;
    }

    public List<Machine> machines(int site) {
        return stage.machines().stream()
                .filter(machine -> of(machine.node()) == site)
                .toList();
    }

    public boolean connects(int a, int b) {
        return stage.network().connects(voter(a), voter(b));
    }

    /** Drops the messages from one site to another. */
    public void cut(int from, int to, long forMs) {
        forEachPair(from, to, (sender, receiver) -> stage.network().cut(sender, receiver, forMs));
    }

    /** Cuts a site off from both others. */
    public void isolate(int site, long forMs) {
        for (int other = 0; other <= THIRD; other++) {
            if (other != site) {
                cut(site, other, forMs);
                cut(other, site, forMs);
            }
        }
    }

    /** Sets the delay of a link in each direction. */
    public void setDistance(int a, int b, long micros) {
        forEachPair(a, b, (one, other) -> stage.network().setDistance(one, other, micros));
    }

    private void forEachPair(int a, int b, BiConsumer<Integer, Integer> action) {
        nodes(a).forEach(one -> nodes(b).forEach(other -> action.accept(one, other)));
    }

    private List<Integer> nodes(int site) {
        List<Integer> nodes = new ArrayList<>(List.of(voter(site)));
        machines(site).forEach(machine -> nodes.add(machine.node()));
        return nodes;
    }
}
