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

    private final List<String> changes = new ArrayList<>();
    private final Map<Denial, Long> denials = new LinkedHashMap<>();
    private final Map<String, Integer> denialsByHost = new HashMap<>();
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
        if (denials.containsKey(denial)
                || (denials.size() < DENIALS_MAX
                        && denialsByHost.merge(denial.caller().host(), 1, Integer::sum) <= DENIALS_PER_HOST_MAX)) {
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
        denialsByHost.clear();
        droppedDenials = 0;
        return batch;
    }

    /** Events to write, and the number that did not fit. */
    record Batch<E>(List<E> events, long dropped) {}
}
