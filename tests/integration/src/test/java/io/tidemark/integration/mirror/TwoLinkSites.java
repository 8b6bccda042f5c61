// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** Two single-node clusters for each test class, without links at the start of a test. */
abstract class TwoLinkSites {
    static LinkSite east;
    static LinkSite west;

    @BeforeAll
    static void start() {
        east = new LinkSite(1);
        west = new LinkSite(1);
    }

    @AfterEach
    void deleteLinks() {
        east.deleteLinks();
        west.deleteLinks();
    }

    @AfterAll
    static void stop() {
        try {
            west.close();
        } finally {
            east.close();
        }
    }
}
