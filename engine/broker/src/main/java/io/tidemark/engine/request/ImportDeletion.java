// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.replication.ReplicaState;
import io.tidemark.engine.runtime.PartitionHost;
import io.tidemark.v1.DeleteRecordsPartition;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import org.jspecify.annotations.Nullable;

/** An import that raises the log start over earlier records deletes them, so it is authorized and audited as DeleteRecords. */
final class ImportDeletion {
    private final Authorizer authorizer;
    private final RequestContext context;
    private final DeleteRecordsPartition deletion;

    /** The import applies only if the log ends at its expected offset, so it deletes no earlier record from here on. */
    private final long endOffset;

    private volatile boolean permitted;

    ImportDeletion(Authorizer authorizer, RequestContext context, String topic, ImportRequest request) {
        this.authorizer = authorizer;
        this.context = context;
        this.deletion = DeleteRecordsPartition.newBuilder()
                .setTopic(topic)
                .setPartition(request.getPartition())
                .setBeforeOffset(request.getLogStartOffset())
                .build();
        this.endOffset = Math.min(request.getLogStartOffset(), request.getExpectedEndOffset());
    }

    /** Null if the import may continue. Runs on the partition's shard; a replica that does not lead refuses the import itself. */
    @Nullable
    Refusal authorize(PartitionHost host) {
        if (endOffset <= 0 || context.isLocal()) {
            return null;
        }
        ReplicaState state = host.state();
        if (state.role() != ReplicaState.Role.LEADER || endOffset <= state.logStartOffset()) {
            return null;
        }
        Refusal denied = authorizer.check(context, Permission.TOPIC_DELETE, deletion.getTopic());
        permitted = denied == null;
        return denied;
    }

    void audit(ImportResponse response) {
        if (permitted) {
            authorizer.audit().changed(context, "DeleteRecords", deletion, response.getError());
        }
    }
}
