// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.fault;

import io.tidemark.chaos.process.Link;
import java.io.IOException;
import java.time.Duration;

/** Makes a node's gRPC listener unreachable, while its heartbeats, its fetches and its Raft traffic continue. */
record HalfOpen(Role role) implements Nemesis {
    @Override
    public String name() {
        return "half-open-" + role.word();
    }

    @Override
    public boolean suits(Battlefield field) {
        return true;
    }

    @Override
    public boolean usesNetwork() {
        return true;
    }

    @Override
    public Injury strike(Battlefield field) throws IOException {
        return Partition.cut(
                field.cluster().network(),
                Link.toListenerOf(role.pick(field).get(0), field.cluster().nodeIds()));
    }

    @Override
    public Duration hold() {
        return Duration.ofSeconds(6);
    }
}
