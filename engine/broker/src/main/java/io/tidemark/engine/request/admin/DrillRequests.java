// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.DrillCommands;
import io.tidemark.metadata.command.MetadataFormatException;
import io.tidemark.v1.ChangeDrillRequest;
import io.tidemark.v1.ChangeDrillResponse;
import io.tidemark.v1.DrillAction;
import io.tidemark.v1.ErrorCode;
import java.util.concurrent.CompletionStage;

/** Controls the leader-loss drill. See {@link AdminRequests}. */
public final class DrillRequests {
    private final AdminBackend backend;

    /** Creates the operation of one broker. */
    public DrillRequests(AdminBackend backend) {
        this.backend = backend;
    }

    /** Writes one step of a drill to the metadata log. */
    public CompletionStage<ChangeDrillResponse> changeDrill(RequestContext context, ChangeDrillRequest request) {
        backend.authorizer().require(context, Permission.CLUSTER_ALTER, Authorizer.CLUSTER);
        ChangeDrillResponse.Builder response = ChangeDrillResponse.newBuilder();
        CompletionStage<CommandAnswer> done;
        try {
            DrillCommands.ChangeDrill command = DrillCommands.read(request);
            response.setCanaryTopic(command.canaryTopic());
            done = backend.submit(command);
            if (command.action() != DrillAction.DRILL_ACTION_RENEW) {
                done = backend.audited(context, request, done, false);
            }
        } catch (MetadataFormatException e) {
            done = AdminBackend.refuse(ErrorCode.ERROR_CODE_INVALID_REQUEST, String.valueOf(e.getMessage()));
        }
        return done.thenApply(answer -> response.setError(answer.error())
                .setErrorMessage(answer.message())
                .build());
    }
}
