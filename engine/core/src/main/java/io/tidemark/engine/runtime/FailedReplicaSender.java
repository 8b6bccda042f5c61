// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.metadata.command.ClusterCommand.FailedReplica;
import io.tidemark.metadata.command.CommandAnswer;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Reports this broker's failed replicas to the controller. Thread-safe; does not block. */
@FunctionalInterface
public interface FailedReplicaSender {
    /** Sends the report; completes with the controller's response. */
    CompletionStage<CommandAnswer> send(List<FailedReplica> failed);
}
