// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.audit;

import io.tidemark.engine.memory.Account;
import io.tidemark.engine.memory.Budget;
import io.tidemark.engine.memory.Ledger;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.security.FairShare;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The audit events since the last write. Repeated denials are counted, and no user or host can crowd out the others. Not thread-safe. */
final class PendingEvents {
    static final int DENIALS_MAX = 1_024;
    static final int DENIALS_PER_HOST_MAX = 128;

    /** Failed logins need no credential, so they have smaller limits of their own. */
    static final int LOGINS_MAX = 64;

    static final int LOGINS_PER_HOST_MAX = 16;

    /** Each has at most three bounded texts. */
    static final int GRANTS_MAX = 1_024;

    private final List<String> changes = new ArrayList<>();
    private final Map<Denial, Long> denials = new LinkedHashMap<>();
    private final Room permissions = new Room(DENIALS_MAX, DENIALS_PER_HOST_MAX);
    private final Room logins = new Room(LOGINS_MAX, LOGINS_PER_HOST_MAX);
    private final Account changeChars = new Account(Ledger.ofJvm().ceiling(Budget.AUDIT));
    private final List<Grant> grants = new ArrayList<>();
    private final Room grantRoom = new Room(GRANTS_MAX, GRANTS_MAX);
    private long droppedGrants;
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

    /** A producer id that a caller has received. */
    record Grant(Caller caller, String clientId, long producerId, String transactionalId) {}

    /** Returns false if the event is dropped. */
    boolean addGrant(Grant grant) {
        boolean fits = grantRoom.take(grant.caller().principal(), grant.caller().host());
        droppedGrants += fits ? 0 : 1;
        return fits && grants.add(grant);
    }

    /** Removes the grants. */
    Batch<Grant> takeGrants() {
        Batch<Grant> batch = new Batch<>(List.copyOf(grants), droppedGrants);
        grants.clear();
        grantRoom.clear();
        droppedGrants = 0;
        return batch;
    }

    /** Returns false if the event is dropped. A principal's first change may use the reserve of the {@link FairShare}. */
    boolean addChange(String principal, String line) {
        if (!changeChars.admitsOrIsFirst(principal, line.length())) {
            droppedChanges++;
            return false;
        }
        changeChars.add(principal, line.length());
        changes.add(line);
        return true;
    }

    /** Returns false if the event is dropped. */
    boolean addDenial(Denial denial) {
        Caller caller = denial.caller();
        // The name in a failed login is unverified, so only its host counts.
        if (denials.containsKey(denial)
                || (denial.permission() == null
                        ? logins.take(FairShare.EXEMPT, caller.host())
                        : permissions.take(caller.principal(), caller.host()))) {
            denials.merge(denial, 1L, Long::sum);
            return true;
        }
        droppedDenials++;
        return false;
    }

    /** Removes the changes. */
    Batch<String> takeChanges() {
        Batch<String> batch = new Batch<>(List.copyOf(changes), droppedChanges);
        changes.clear();
        changeChars.reset(0);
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

    /** The lines that one kind of event may have in a batch. */
    private static final class Room {
        private final Account lines;
        private final int hostMax;
        private final Map<List<String>, Integer> byUserAndHost = new HashMap<>();

        Room(int totalMax, int hostMax) {
            this.lines = new Account(totalMax);
            this.hostMax = hostMax;
        }

        boolean take(String user, String host) {
            if (!lines.admits(user, 1) || byUserAndHost.getOrDefault(List.of(user, host), 0) >= hostMax) {
                return false;
            }
            lines.add(user, 1);
            byUserAndHost.merge(List.of(user, host), 1, Integer::sum);
            return true;
        }

        void clear() {
            lines.reset(0);
            byUserAndHost.clear();
        }
    }

    /** Events to write, and the number that did not fit. */
    record Batch<E>(List<E> events, long dropped) {}
}
