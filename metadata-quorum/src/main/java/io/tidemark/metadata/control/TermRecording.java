// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.BeginTerm;
import io.tidemark.metadata.image.ControllerTerms;
import io.tidemark.v1.ControllerTerm;

/** Maintains {@link ControllerTerms}. */
final class TermRecording {
    private TermRecording() {}

    static Decision decide(ClusterDraft cluster, BeginTerm command) {
        ControllerTerms terms = new ControllerTerms(cluster.before());
        ControllerTerm last = terms.last();
        if (last == null || last.getId() != command.term().getId()) {
            cluster.put(ControllerTerms.TABLE, terms.next(command.term()));
        }
        while (cluster.rows(ControllerTerms.TABLE).size() > ControllerTerms.ROWS_MAX) {
            cluster.remove(
                    ControllerTerms.TABLE, cluster.rows(ControllerTerms.TABLE).firstKey());
        }
        return cluster.done();
    }
}
