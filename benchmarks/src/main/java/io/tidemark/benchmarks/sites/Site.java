// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.sites;

import java.util.List;
import java.util.Locale;

/** A party of the {@link SiteNetwork}, with one address and its nodes. The first node of a site is its voter. */
enum Site {
    /** This process. It has no delay to any site, like an application that runs in whichever site leads. */
    CLIENTS,
    EAST(1, 2),
    WEST(3, 4),
    THIRD(5);

    static final List<Site> WITH_VOTERS = List.of(EAST, WEST, THIRD);
    static final List<Site> WITH_BROKERS = List.of(EAST, WEST);

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<Integer> nodes;

    Site(Integer... nodes) {
        this.nodes = List.of(nodes);
    }

    List<Integer> nodes() {
        return nodes;
    }

    int voter() {
        return nodes.get(0);
    }

    String rack() {
        return name().toLowerCase(Locale.ROOT);
    }

    int index() {
        return List.of(values()).indexOf(this);
    }

    /** In the range that RFC 2544 reserves for benchmarks. */
    String host() {
        return "198.19.0." + (index() + 1);
    }
}
