// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.process;

/** Runs the contract on proxies, which identify a node by its process. */
class ProxyNetworkContractTest extends NetworkContract {
    @Override
    Network network() {
        return new ProxyNetwork();
    }
}
