// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.acl;

import io.tidemark.engine.request.AuditLog;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.ShareRefusals;
import io.tidemark.metadata.client.ImageListener;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AuthorizationMode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies the ACLs of the node's image. Thread-safe; a check takes no lock.
 *
 * <p>Add it as the first image listener. A change is then in force before any other listener acts on it, in particular
 * before the broker confirms it to the administrator.
 */
public final class AclAuthorizer implements Authorizer, ImageListener {
    private final AuthorizationMode mode;
    private final Set<Principal> superUsers;
    private final Set<String> exporters = new TreeSet<>();
    private final AuditLog audit;
    private final ShareRefusals refusals;
    private Map<SecurityTables.AclKey, Acl> indexed = Collections.emptyMap();
    private volatile AclIndex index = new AclIndex(List.of());
    private volatile long imageIndex = -1;
    private volatile long requiredIndex = Long.MAX_VALUE;

    /** With the users that may export password verifiers besides the super users. */
    public AclAuthorizer(
            AuthorizationMode mode,
            Set<Principal> superUsers,
            AuditLog audit,
            ShareRefusals refusals,
            Set<Principal> exporters) {
        Stream.concat(superUsers.stream(), exporters.stream()).forEach(user -> this.exporters.add(user.name()));
        this.refusals = refusals;
        this.mode = mode;
        this.superUsers = superUsers;
        this.audit = audit;
    }

    /** Names a metadata index that includes every change from before this node started. An older image may hold revoked ACLs. */
    public synchronized void readyAt(long metadataIndex) {
        requiredIndex = Math.min(requiredIndex, metadataIndex);
    }

    @Override
    public void onImage(ClusterImage before, ClusterImage after, ClusterDelta delta) {
        // Images share an unchanged table, so this usually compares two references.
        Map<SecurityTables.AclKey, Acl> acls = after.rows(SecurityTables.ACLS);
        if (mode != AuthorizationMode.AUTHORIZATION_MODE_OFF && !acls.equals(indexed)) {
            index = new AclIndex(acls.values());
        }
        indexed = acls;
        imageIndex = after.index();
    }

    AclIndex index() {
        return index;
    }

    @Override
    public boolean allows(RequestContext context, Permission permission, String resource) {
        return !enforces(permission) || grants(context, permission, resource);
    }

    @Override
    public boolean allowsDirectly(RequestContext context, Permission permission, String resource) {
        return allows(context, permission, resource)
                && (!enforces(permission)
                        || isSuperUser(context)
                        || index.grantsDirectly(context, permission, resource));
    }

    @Override
    public boolean denies(RequestContext context, Permission permission, String resource) {
        return enforces(permission) && !isSuperUser(context) && index.denies(context, permission, resource);
    }

    @Override
    public @Nullable Refusal check(RequestContext context, Permission permission, String resource) {
        if (mode == AuthorizationMode.AUTHORIZATION_MODE_OFF || grants(context, permission, resource)) {
            return null;
        }
        boolean enforced = enforces(permission);
        if (enforced || isReady()) {
            audit.denied(context, permission, resource, enforced);
        }
        return enforced ? Authorizer.denial(context, permission, resource) : null;
    }

    /** Audit mode protects users, ACLs and the metadata stream, or anyone could grant themselves access for later. */
    private boolean enforces(Permission permission) {
        return mode == AuthorizationMode.AUTHORIZATION_MODE_AUDIT
                ? permission == Permission.CLUSTER_ALTER_SECURITY || permission == Permission.CLUSTER_ACTION
                : mode != AuthorizationMode.AUTHORIZATION_MODE_OFF;
    }

    private boolean grants(RequestContext context, Permission permission, String resource) {
        if (permission == Permission.CLUSTER_ACTION) {
            return isInternal(context);
        }
        return isSuperUser(context) || (isReady() && index.grants(context, permission, resource));
    }

    private static boolean isInternal(RequestContext context) {
        return context.principal().isNode() || context.isLocal();
    }

    @Override
    public boolean isSuperUser(RequestContext context) {
        return isInternal(context) || superUsers.contains(context.principal());
    }

    @Override
    public Set<String> credentialExporters() {
        return Collections.unmodifiableSet(exporters);
    }

    @Override
    public boolean isReady() {
        return imageIndex >= requiredIndex;
    }

    @Override
    public AuthorizationMode mode() {
        return mode;
    }

    @Override
    public ShareRefusals refusals() {
        return refusals;
    }

    @Override
    public AuditLog audit() {
        return audit;
    }
}
