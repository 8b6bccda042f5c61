// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.acl;

import static io.tidemark.v1.AclOperation.ACL_OPERATION_ALL;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_DESCRIBE;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_DESCRIBE_CONFIGS;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_READ;

import io.tidemark.engine.request.RequestContext;
import io.tidemark.security.Acls;
import io.tidemark.security.IpAddresses;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclPermissionType;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One principal's ACLs on one name or prefix, as a mask. The low half has a bit per allowed operation and the high half one
 * per denied operation, so the masks of several ACLs combine with a bitwise or.
 */
final class Grant {
    private static final int DENY_SHIFT = 16;
    private static final int EVERY_OPERATION = (1 << DENY_SHIFT) - 1;

    private int anyHost;
    private @Nullable Map<String, Integer> byHost;

    static boolean permits(int mask, AclOperation operation) {
        return (mask & ~(mask >>> DENY_SHIFT) & bit(operation)) != 0;
    }

    /** The mask of a copy, which needs its original's permission too: to read a drill's copy, and for everything on another. */
    static int ofCopy(int own, int original, boolean scratch) {
        int operations = scratch ? bit(ACL_OPERATION_READ) | bit(ACL_OPERATION_DESCRIBE) : EVERY_OPERATION;
        int permitted = original & ~(original >>> DENY_SHIFT);
        return own & ~(operations & ~permitted);
    }

    /** A mask with the same denials that allows everything else. */
    static int allowingAll(int mask) {
        return mask | EVERY_OPERATION;
    }

    /** Only the denials of a mask. */
    static int denials(int mask) {
        return mask & ~EVERY_OPERATION;
    }

    void add(Acl acl) {
        if (acl.getHost().equals(Acls.WILDCARD)) {
            anyHost |= maskOf(acl);
            return;
        }
        if (byHost == null) {
            byHost = new TreeMap<>();
        }
        byHost.merge(
                Objects.requireNonNullElse(IpAddresses.canonical(acl.getHost()), acl.getHost()),
                maskOf(acl),
                (a, b) -> a | b);
    }

    int mask(RequestContext caller) {
        return byHost == null ? anyHost : anyHost | byHost.getOrDefault(caller.host(), 0);
    }

    /** As in Kafka, only an allowed operation implies another. */
    private static int maskOf(Acl acl) {
        AclOperation operation = acl.getOperation();
        int named = operation == ACL_OPERATION_ALL ? EVERY_OPERATION : bit(operation);
        if (acl.getPermissionType() != AclPermissionType.ACL_PERMISSION_TYPE_ALLOW) {
            return named << DENY_SHIFT;
        }
        return switch (operation) {
            case ACL_OPERATION_READ, ACL_OPERATION_WRITE, ACL_OPERATION_DELETE, ACL_OPERATION_ALTER ->
                named | bit(ACL_OPERATION_DESCRIBE);
            case ACL_OPERATION_ALTER_CONFIGS -> named | bit(ACL_OPERATION_DESCRIBE_CONFIGS);
            default -> named;
        };
    }

    private static int bit(AclOperation operation) {
        return 1 << operation.getNumber();
    }
}
