// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.security.FairShare;
import io.tidemark.v1.AuthorizationMode;
import io.tidemark.v1.ErrorCode;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides what a caller may do. Called on network threads for every request, so it must be thread-safe and not block. */
@FunctionalInterface
public interface Authorizer {
    /** The resource name for cluster permissions. */
    String CLUSTER = "cluster";

    /** Allows every caller everything. */
    Authorizer ALLOW_ALL = (context, permission, resource) -> true;

    /** Whether the caller has the permission on a topic name, a group id or {@link #CLUSTER}. For filters: nothing is audited. */
    boolean allows(RequestContext context, Permission permission, String resource);

    /** Like {@link #allows}, without what follows from a permission on another kind of resource. For reports, not for access. */
    default boolean allowsDirectly(RequestContext context, Permission permission, String resource) {
        return allows(context, permission, resource);
    }

    /** Whether an ACL with the type Deny takes the permission from the caller. No other permission may then stand in for it. */
    default boolean denies(RequestContext context, Permission permission, String resource) {
        return false;
    }

    /** The refusal for a caller that lacks the permission; null if it has it. A denial goes to the audit log. */
    default @Nullable Refusal check(RequestContext context, Permission permission, String resource) {
        return allows(context, permission, resource) ? null : denial(context, permission, resource);
    }

    /** The error for a missing permission. It does not depend on whether the resource exists. */
    static Refusal denial(RequestContext context, Permission permission, String resource) {
        // The name may not have been validated yet. No valid one is longer than a transactional id.
        int maxChars = ControlLimits.TRANSACTIONAL_ID_MAX_CHARS;
        String name = resource.length() > maxChars ? resource.substring(0, maxChars) + "..." : resource;
        return new Refusal(
                ErrorCode.ERROR_CODE_NOT_AUTHORIZED,
                context.principal() + " lacks the permission " + permission + " on \"" + name + "\"");
    }

    /** Throws {@link RejectedRequestException} if the caller lacks the permission. */
    default void require(RequestContext context, Permission permission, String resource) {
        Refusal denied = check(context, permission, resource);
        if (denied != null) {
            throw RejectedRequestException.denied(denied.message());
        }
    }

    /** False until this node's image has caught up. */
    default boolean isReady() {
        return true;
    }

    /** Whether the caller must retry later because its ACLs are not known yet. Super users can repair a quorum meanwhile. */
    default boolean defers(RequestContext context) {
        return !isReady() && mode() == AuthorizationMode.AUTHORIZATION_MODE_ENFORCE && !isSuperUser(context);
    }

    /** Whether the caller is exempt from ACLs. */
    default boolean isSuperUser(RequestContext context) {
        return false;
    }

    /** The names of the users that may export password verifiers without an ACL, super users included. */
    default Set<String> credentialExporters() {
        return Set.of();
    }

    /** The user whose {@link FairShare} a request counts towards. Nodes, super users and clusters without users have none. */
    default String shareOf(RequestContext context) {
        Principal caller = context.principal();
        boolean unsecured = mode() == AuthorizationMode.AUTHORIZATION_MODE_OFF && caller.equals(Principal.ANONYMOUS);
        return unsecured || context.isLocal() || caller.isNode() || isSuperUser(context)
                ? FairShare.EXEMPT
                : caller.name();
    }

    /** Where refusals at a share are recorded. */
    default ShareRefusals refusals() {
        return ShareRefusals.NONE;
    }

    /** The node's {@code authorizer.mode}. */
    default AuthorizationMode mode() {
        return AuthorizationMode.AUTHORIZATION_MODE_OFF;
    }

    /** The node's audit log. */
    default AuditLog audit() {
        return AuditLog.NONE;
    }
}
