// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.login;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.security.login.Peer;
import io.tidemark.engine.security.login.Session;
import io.tidemark.engine.transport.http.HttpPage;
import io.tidemark.engine.transport.http.Page;
import io.tidemark.engine.transport.http.PageServer;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The pages of a node with TLS, and who may read them. A page that is not open needs Describe on the cluster.
 *
 * @param anonymousMetrics whether {@code /metrics} is open
 */
public record HttpRoutes(Map<String, Supplier<HttpPage>> pages, Authorizer authorizer, boolean anonymousMetrics) {
    boolean isOpen(String path) {
        return PageServer.isProbe(path) || (anonymousMetrics && path.equals("/metrics"));
    }

    /** Null if the caller may read the pages that are not open. */
    @Nullable
    Page denial(Peer peer, Session session) {
        RequestContext context = new RequestContext(session.principal(), peer.listener(), peer.address(), "");
        if (authorizer.defers(context)) {
            return Page.error(503, "this node has not loaded the current ACLs yet; retry");
        }
        Refusal denied = authorizer.check(context, Permission.CLUSTER_DESCRIBE, Authorizer.CLUSTER);
        if (denied == null) {
            return null;
        }
        return Page.error(403, denied.message());
    }
}
