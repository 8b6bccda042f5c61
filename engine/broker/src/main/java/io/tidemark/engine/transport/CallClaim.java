// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Status;
import io.tidemark.engine.memory.Account;
import io.tidemark.engine.memory.Budget;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What one call takes of the budget for open calls: one unit, and more while the node holds its parsed request. Work that outlasts
 * a cancelled call keeps it counted. Thread-safe.
 */
final class CallClaim {
    /** The claim of the client's call that this thread is handling. gRPC parses a unary request only at the end of its stream. */
    static final Context.Key<CallClaim> CURRENT = Context.key("tidemark-claim");

    static final Status NO_ROOM = Status.RESOURCE_EXHAUSTED.withDescription(
            "the node has no memory to hold a request of this size now; retry with back-off, or split it");

    private static final int OBJECT_BYTES = 128;
    private static final int ELEMENT_BYTES = 32;
    private static final int KEPT_FREE_FRACTION = 4;

    private final Account account;
    private final String user;
    private final LongSupplier limit;
    private long requestUnits;
    private int holders;
    private boolean ended;

    /** Counts the call. */
    CallClaim(Account account, String user, LongSupplier limit) {
        this.account = account;
        this.user = user;
        this.limit = limit;
        account.add(user, 1);
    }

    /**
     * Counts the request of the current call until the returned action has run, once.
     *
     * @return null if there is no room
     */
    static @Nullable Runnable hold(@Nullable Object request) {
        CallClaim claim = CURRENT.get();
        if (claim == null) {
            return () -> {};
        }
        return claim.acquire(request) ? claim::release : null;
    }

    /** The call is complete or cancelled. */
    synchronized void onEnd() {
        ended = true;
        if (holders == 0) {
            account.add(user, -1);
        }
    }

    private synchronized boolean acquire(@Nullable Object request) {
        if (holders == 0) {
            // A missing or malformed request takes nothing, but its call stays counted like any other.
            long bytes = request instanceof Message parsed ? objectBytes(parsed) + parsed.getSerializedSize() : 0;
            requestUnits = bytes / Budget.CALLS.unitBytes();
            if (requestUnits > 0 && !fits(requestUnits)) {
                return false;
            }
            account.add(user, requestUnits);
        }
        holders++;
        return true;
    }

    private synchronized void release() {
        if (--holders == 0) {
            account.add(user, -requestUnits - (ended ? 1 : 0));
        }
    }

    /** A request leaves as much free as it takes, up to a quarter of the budget, so large ones cannot lock out small ones. */
    private boolean fits(long units) {
        long capacity = limit.getAsLong();
        return account.used() + units + Math.min(units, capacity / KEPT_FREE_FRACTION) <= capacity
                && account.isWithinShare(user, units, capacity);
    }

    /** An estimate of the heap that a message takes beside its serialized bytes, which its byte fields alias. */
    private static long objectBytes(Message message) {
        long bytes = OBJECT_BYTES;
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            FieldDescriptor.JavaType type = field.getJavaType();
            boolean hasContent = type == FieldDescriptor.JavaType.MESSAGE || type == FieldDescriptor.JavaType.STRING;
            if (field.isRepeated()) {
                int count = message.getRepeatedFieldCount(field);
                bytes += (long) count
                        * (type == FieldDescriptor.JavaType.STRING || type == FieldDescriptor.JavaType.BYTE_STRING
                                ? ELEMENT_BYTES
                                : Long.BYTES);
                for (int index = 0; hasContent && index < count; index++) {
                    bytes += contentBytes(message.getRepeatedField(field, index));
                }
            } else if (hasContent && (!field.hasPresence() || message.hasField(field))) {
                bytes += contentBytes(message.getField(field));
            }
        }
        return bytes;
    }

    private static long contentBytes(Object value) {
        return value instanceof Message nested ? objectBytes(nested) : ((String) value).length();
    }
}
