// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import static io.tidemark.v1.AuthorizationMode.AUTHORIZATION_MODE_OFF;
import static io.tidemark.v1.ScramMechanism.SCRAM_MECHANISM_SHA_256;

import com.google.protobuf.ByteString;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RejectedRequestException;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.security.ScramVerifiers;
import io.tidemark.v1.ExportUsersRequest;
import io.tidemark.v1.ExportUsersResponse;
import io.tidemark.v1.UserRecord;
import io.tidemark.wire.Administrators;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Hands password verifiers to a mirror or a backup. It is the only operation whose response has any. */
final class UserExport {
    private final AdminBackend backend;
    private final Authorizer authorizer;

    UserExport(AdminBackend backend) {
        this.backend = backend;
        this.authorizer = backend.authorizer();
    }

    CompletionStage<ExportUsersResponse> run(RequestContext context, ExportUsersRequest request, boolean encrypted) {
        authorize(context, encrypted);
        ByteString digest = current().getDigest();
        if (digest.equals(request.getKnownDigest())) {
            return CompletableFuture.completedFuture(
                    ExportUsersResponse.newBuilder().setDigest(digest).build());
        }
        // The empty change brings the image up to date. A node that is partitioned would otherwise revive an old
        // password.
        CompletionStage<ExportUsersResponse> export = backend.submit(new ClusterCommand.AlterConfigs(List.of()))
                .thenApply(answer -> answer.isOk()
                        ? current()
                        : ExportUsersResponse.newBuilder()
                                .setError(answer.error())
                                .setErrorMessage(answer.message())
                                .build());
        return authorizer.audit().recording(context, request, export, ExportUsersResponse::getError);
    }

    private void authorize(RequestContext context, boolean encrypted) {
        if (!authorizer.credentialExporters().contains(context.principal().name())) {
            authorizer.require(context, Permission.CLUSTER_ALTER_SECURITY, Authorizer.CLUSTER);
        }
        if (!encrypted
                || context.principal().equals(Principal.ANONYMOUS)
                || authorizer.mode() == AUTHORIZATION_MODE_OFF) {
            authorizer.audit().denied(context, Permission.CLUSTER_ALTER_SECURITY, Authorizer.CLUSTER, true);
            throw RejectedRequestException.denied(
                    "password verifiers are exported only over TLS, to a user that has logged in, and by a node with authorizer.mode=enforce or audit");
        }
    }

    private ExportUsersResponse current() {
        ClusterImage image = backend.metadata().image();
        Administrators administrators = Administrators.of(
                authorizer.credentialExporters(),
                image.rows(SecurityTables.ACLS).values());
        ExportUsersResponse.Builder export =
                ExportUsersResponse.newBuilder().addAllAdministrators(administrators.names());
        for (UserRecord user : image.rows(SecurityTables.USERS).values()) {
            export.addUsers(
                    administrators.includes(user.getName())
                            ? user.toBuilder().clearVerifiers().build()
                            : user);
        }
        byte[] digest =
                ScramVerifiers.hash(SCRAM_MECHANISM_SHA_256, export.build().toByteArray());
        return export.setDigest(ByteString.copyFrom(digest)).build();
    }
}
