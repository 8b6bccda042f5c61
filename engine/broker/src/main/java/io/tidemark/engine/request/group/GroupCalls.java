// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.group;

import io.tidemark.engine.group.GroupError;
import io.tidemark.engine.group.GroupReply;
import io.tidemark.engine.group.GroupRequest;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.ShareRefusals;
import io.tidemark.engine.runtime.coordinator.GroupHost;
import io.tidemark.security.FairShare;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Passes requests to the coordinators on behalf of their users. */
record GroupCalls(GroupHost host, Authorizer authorizer) {
    private static final String LIMIT = "memory for groups";
    private static final String PENDING = "pending group requests";

    CompletionStage<GroupReply> submit(RequestContext context, GroupRequest request) {
        String user = authorizer.shareOf(context);
        CompletableFuture<GroupReply> reply = new CompletableFuture<>();
        host.request(user, request, answer -> reply.complete(naming(user, answer)));
        return reply;
    }

    /** The reply to a request for which {@link GroupHost#hold} had no room. */
    GroupReply tooManyPending(String user) {
        return naming(user, GroupHost.TOO_MANY_PENDING);
    }

    private GroupReply naming(String user, GroupReply reply) {
        if (!user.equals(FairShare.EXEMPT) && reply.equals(GroupHost.TOO_MANY_PENDING)) {
            authorizer.refusals().add(PENDING, user);
            return new GroupReply.Failed(GroupError.COORDINATOR_NOT_AVAILABLE, ShareRefusals.message(user, PENDING));
        }
        if (user.equals(FairShare.EXEMPT)
                || !(reply instanceof GroupReply.Failed failed && failed.error() == GroupError.STATE_LIMIT_REACHED)) {
            return reply;
        }
        authorizer.refusals().add(LIMIT, user);
        return new GroupReply.Failed(
                GroupError.STATE_LIMIT_REACHED,
                ShareRefusals.message(user, LIMIT) + "; delete unused groups or raise the broker's heap");
    }
}
