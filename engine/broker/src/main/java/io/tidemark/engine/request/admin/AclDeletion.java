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
    /** The tag and length of an ACL in a log entry. */
    private static final int FRAMING_BYTES = 3;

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
        List<Acl> batch = remaining.subList(0, batchSize(remaining));
        return submit(batch).thenCompose(answer -> {
            audit(batch, answer);
            return remove(answer, remaining.subList(batch.size(), remaining.size()));
        });
    }

    /** Fills a log entry, because every node rebuilds its index after each one. */
    private static int batchSize(List<Acl> acls) {
        int bytes = 0;
        for (int count = 0; count < acls.size(); count++) {
            bytes += acls.get(count).getSerializedSize() + FRAMING_BYTES;
            if (bytes > SecurityRequests.CHANGE_MAX_BYTES) {
                return count;
            }
        }
        return acls.size();
    }

    /** The audit log would truncate a longer list. */
    private void audit(List<Acl> batch, CommandAnswer answer) {
        for (int from = 0; from < batch.size(); from += SecurityRequests.CHANGES_MAX) {
            List<Acl> part = batch.subList(from, Math.min(batch.size(), from + SecurityRequests.CHANGES_MAX));
            backend.authorizer()
                    .audit()
                    .changed(
                            context,
                            "DeleteAcls",
                            DeletedAcls.newBuilder().addAllAcls(part).build(),
                            answer.error());
        }
    }

    private CompletionStage<CommandAnswer> submit(List<Acl> removed) {
        return backend.submit(new SecurityCommands.AlterAcls(List.of(), removed));
    }
}
