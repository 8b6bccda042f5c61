// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.fault;

import io.tidemark.chaos.process.Link;
import io.tidemark.chaos.process.Link.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The links that a network partition cuts, relative to a node with a given role. */
enum Shape {
    /** Isolates the hot leader from all other nodes and from clients. */
    ISOLATED_LEADER(Role.HOT_LEADER),
    /** Isolates the controller from all other nodes; clients reach every node. */
    ISOLATED_CONTROLLER(Role.CONTROLLER),
    /** Isolates the group coordinator from all other nodes; clients reach every node. */
    ISOLATED_COORDINATOR(Role.COORDINATOR),
    /** Isolates a plain follower from all other nodes; clients reach every node. */
    ISOLATED_FOLLOWER(Role.FOLLOWER),
    /** Separates a random node from the rest; clients reach both sides. */
    HALVES(Role.ANY),
    /** Drops the hot leader's traffic to the other nodes, but not their traffic to it. */
    LEADER_UNHEARD(Role.HOT_LEADER),
    /** Drops the other nodes' traffic to the hot leader, but not its traffic to them. */
    LEADER_DEAF(Role.HOT_LEADER),
    /** Drops each node's traffic from the next node in a ring, so each sees a different majority that includes itself. */
    RING(Role.ANY),
    /** Separates the clients from the hot leader. */
    CLIENTS(Role.HOT_LEADER),
    /** All links of the metadata quorum to and from the controller. */
    QUORUM(Role.CONTROLLER);

    private final Role center;

    Shape(Role center) {
        this.center = center;
    }

    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    List<Link> links(Battlefield field) {
        return links(center.pick(field).get(0), field.cluster().nodeIds());
    }

    /** Returns the links to cut when the shape is centered on the given node. */
    List<Link> links(int node, List<Integer> nodeIds) {
        List<Integer> others = nodeIds.stream().filter(other -> other != node).toList();
        return switch (this) {
            case ISOLATED_LEADER -> both(node, with(others, Link.CLIENTS), Lane.ALL);
            case ISOLATED_CONTROLLER, ISOLATED_COORDINATOR, ISOLATED_FOLLOWER, HALVES -> both(node, others, Lane.ALL);
            case LEADER_UNHEARD ->
                others.stream().map(other -> new Link(node, other, Lane.ALL)).toList();
            case LEADER_DEAF ->
                others.stream().map(other -> new Link(other, node, Lane.ALL)).toList();
            case RING -> ring(nodeIds);
            case CLIENTS -> both(node, List.of(Link.CLIENTS), Lane.BROKER);
            case QUORUM -> both(node, others, Lane.QUORUM);
        };
    }

    private static List<Integer> with(List<Integer> parties, int one) {
        List<Integer> more = new ArrayList<>(parties);
        more.add(one);
        return more;
    }

    private static List<Link> both(int one, List<Integer> others, Lane lane) {
        List<Link> links = new ArrayList<>();
        for (int other : others) {
            links.add(new Link(one, other, lane));
            links.add(new Link(other, one, lane));
        }
        return links;
    }

    private static List<Link> ring(List<Integer> nodeIds) {
        List<Link> links = new ArrayList<>();
        for (int i = 0; i < nodeIds.size(); i++) {
            links.add(new Link(nodeIds.get((i + 1) % nodeIds.size()), nodeIds.get(i), Lane.ALL));
        }
        return links;
    }
}
