// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.repair.RepairTarget;

/**
 * What a command works with.
 *
 * @param terminal where results and news go
 * @param clients makes clients
 */
public record Session(Terminal terminal, Clients clients) {
    /** Connects to a cluster for a repair; the caller closes it. */
    public RepairTarget repairTarget(ClientConfig config) {
        return new RepairTarget(config, clients.admin(config), () -> clients.groups(config), terminal);
    }
}
