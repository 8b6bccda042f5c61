// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.ClusterCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Finds a metadata index that covers every change so far, by passing an empty change through the quorum's log. One is in flight at a
 * time, and all callers that arrive meanwhile share the next. Thread-safe.
 */
public final class MetadataBarrier {
    /** Two fit into the time limit of a caller, so a caller has at most one entry waiting. */
    private static final long TIMEOUT_MS = 2_000;

    private final MetadataClient metadata;
    private final List<Consumer<Long>> waiting = new ArrayList<>();
    private boolean isInFlight;

    public MetadataBarrier(MetadataClient metadata) {
        this.metadata = metadata;
    }

    /** {@code done} gets the index on any thread, or -1 if the quorum is not available. It must not block. */
    void await(Consumer<Long> done) {
        synchronized (this) {
            waiting.add(done);
            if (isInFlight) {
                return;
            }
            isInFlight = true;
        }
        submit();
    }

    private void submit() {
        List<Consumer<Long>> callers;
        synchronized (this) {
            callers = List.copyOf(waiting);
            waiting.clear();
            isInFlight = !callers.isEmpty();
        }
        if (!callers.isEmpty()) {
            var unused = metadata.submit(new ClusterCommand.AlterConfigs(List.of()), TIMEOUT_MS)
                    .whenComplete((answer, failure) -> {
                        long index = failure == null && answer.isOk() ? answer.index() : -1;
                        callers.forEach(caller -> caller.accept(index));
                        submit();
                    });
        }
    }
}
