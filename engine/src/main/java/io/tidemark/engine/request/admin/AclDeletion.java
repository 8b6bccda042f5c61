// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import io.tidemark.engine.request.RequestContext;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.SecurityCommands;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.security.Acls;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclFilter;
import io.tidemark.v1.AclPermissionType;
import io.tidemark.v1.DeleteAclsRequest;
import io.tidemark.v1.DeleteAclsResponse;
import io.tidemark.v1.DeletedAcls;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** One DeleteAcls call. The broker evaluates the filters, so the metadata log and the audit log name the exact ACLs. */
final class AclDeletion {
    /** This many ACLs of the largest size fit into {@link SecurityRequests#CHANGE_MAX_BYTES}. */
    private static final int BATCH_ACLS = 300;

    private final AdminBackend backend;
    private final RequestContext context;
    private final List<AclFilter> filters;
    private final DeleteAclsResponse.Builder response = DeleteAclsResponse.newBuilder();

    AclDeletion(AdminBackend backend, RequestContext context, DeleteAclsRequest request) {
        this.backend = backend;
        this.context = context;
        this.filters = request.getFiltersList();
    }

    CompletionStage<DeleteAclsResponse> run() {
        // The empty change brings this broker's image up to date. Matching is too slow for the metadata delivery
        // thread.
        return submit(List.of())
                .thenComposeAsync(current -> remove(current, match()))
                .thenApply(answer -> answer.isOk()
                        ? response.build()
                        : response.clearResults()
                                .setError(answer.error())
                                .setErrorMessage(answer.message())
                                .build());
    }

    private List<Acl> match() {
        filters.forEach(filter -> response.addResultsBuilder());
        List<Acl> matched = new ArrayList<>();
        for (Acl acl : backend.metadata().image().rows(SecurityTables.ACLS).values()) {
            for (int i = 0; i < filters.size(); i++) {
                if (Acls.matches(filters.get(i), acl)) {
                    response.getResultsBuilder(i).addAcls(acl);
                    matched.add(acl);
                    break;
                }
            }
        }
        // Denials go last, so that a partial deletion allows nothing that is denied both before and after.
        matched.sort(
                Comparator.comparing(acl -> acl.getPermissionType() == AclPermissionType.ACL_PERMISSION_TYPE_DENY));
        return matched;
    }

    private CompletionStage<CommandAnswer> remove(CommandAnswer previous, List<Acl> remaining) {
        if (!previous.isOk() || remaining.isEmpty()) {
            return CompletableFuture.completedFuture(previous);
        }
        List<Acl> batch = remaining.subList(0, Math.min(BATCH_ACLS, remaining.size()));
        return submit(batch).thenCompose(answer -> {
            backend.authorizer()
                    .audit()
                    .changed(
                            context,
                            "DeleteAcls",
                            DeletedAcls.newBuilder().addAllAcls(batch).build(),
                            answer.error());
            return remove(answer, remaining.subList(batch.size(), remaining.size()));
        });
    }

    private CompletionStage<CommandAnswer> submit(List<Acl> removed) {
        return backend.submit(new SecurityCommands.AlterAcls(List.of(), removed));
    }
}
