// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;

/** Runs the contract on network namespaces. Skipped without root. */
@Tag("ci")
@Tag("root")
class NamespaceNetworkTest extends NetworkContract {
    @Override
    Network network() {
        assumeTrue(NamespaceNetwork.isPossible(), "needs root and iproute2");
        return new NamespaceNetwork();
    }
}
