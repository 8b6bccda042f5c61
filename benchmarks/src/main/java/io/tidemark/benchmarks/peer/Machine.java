// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.peer;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Where a node runs, and its roles. A cluster is a list of these, in the order of the node ids, which start at 1.
 *
 * @param prefix the start of a command that runs there
 * @param rack empty for none
 */
public record Machine(String host, List<String> prefix, String rack, boolean isBroker, boolean isVoter) {
    /** Nodes with both roles on loopback. */
    static List<Machine> local(int count) {
        return Collections.nCopies(count, new Machine("127.0.0.1", List.of(), "", true, true));
    }

    static List<Integer> brokers(List<Machine> cluster) {
        return IntStream.rangeClosed(1, cluster.size())
                .filter(id -> cluster.get(id - 1).isBroker())
                .boxed()
                .toList();
    }

    static List<Integer> voters(List<Machine> cluster) {
        return IntStream.rangeClosed(1, cluster.size())
                .filter(id -> cluster.get(id - 1).isVoter())
                .boxed()
                .toList();
    }
}
