// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.audit;

import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The audit events since the last write. Repeated denials are counted, and no host can crowd out the others. Not thread-safe. */
final class PendingEvents {
    static final int CHANGES_MAX_CHARS = 4 << 20;
    static final int DENIALS_MAX = 1_024;
    static final int DENIALS_PER_HOST_MAX = 128;

    /** Failed logins need no credential, so they have smaller limits of their own. */
    static final int LOGINS_MAX = 64;

    static final int LOGINS_PER_HOST_MAX = 16;

    private final List<String> changes = new ArrayList<>();
    private final Map<Denial, Long> denials = new LinkedHashMap<>();
    private final Room permissions = new Room(DENIALS_MAX, DENIALS_PER_HOST_MAX);
    private final Room logins = new Room(LOGINS_MAX, LOGINS_PER_HOST_MAX);
    private long changeChars;
    private long droppedChanges;
    private long droppedDenials;

    /** The sender of a request, without the port, so that its connections count together. */
    record Caller(String principal, String host, String listener) {
        Caller(RequestContext context) {
            this(RequestJson.bounded(context.principal().toString()), context.host(), context.listener());
        }
    }

    /** A missing permission on the resource {@code detail}; without a permission, a failed login and its reason. */
    record Denial(Caller caller, @Nullable Permission permission, String detail, boolean enforced) {}

    void addChange(String line) {
        if (changeChars + line.length() > CHANGES_MAX_CHARS) {
            droppedChanges++;
        } else {
            changeChars += line.length();
            changes.add(line);
        }
    }

    void addDenial(Denial denial) {
        Room room = denial.permission() == null ? logins : permissions;
        if (denials.containsKey(denial) || room.take(denial.caller().host())) {
            denials.merge(denial, 1L, Long::sum);
        } else {
            droppedDenials++;
        }
    }

    /** Removes the changes. */
    Batch<String> takeChanges() {
        Batch<String> batch = new Batch<>(List.copyOf(changes), droppedChanges);
        changes.clear();
        changeChars = 0;
        droppedChanges = 0;
        return batch;
    }

    /** Removes the denials, each with its count. */
    Batch<Map.Entry<Denial, Long>> takeDenials() {
        Batch<Map.Entry<Denial, Long>> batch =
                new Batch<>(denials.entrySet().stream().map(Map.Entry::copyOf).toList(), droppedDenials);
        denials.clear();
        permissions.clear();
        logins.clear();
        droppedDenials = 0;
        return batch;
    }

    /** The lines that one kind of denial may have in a batch. */
    private static final class Room {
        private final int totalMax;
        private final int hostMax;
        private final Map<String, Integer> byHost = new HashMap<>();
        private int total;

        Room(int totalMax, int hostMax) {
            this.totalMax = totalMax;
            this.hostMax = hostMax;
        }

        boolean take(String host) {
            if (total >= totalMax || byHost.getOrDefault(host, 0) >= hostMax) {
                return false;
            }
            byHost.merge(host, 1, Integer::sum);
            total++;
            return true;
        }

        void clear() {
            byHost.clear();
            total = 0;
        }
    }

    /** Events to write, and the number that did not fit. */
    record Batch<E>(List<E> events, long dropped) {}
}
