// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** The model of a topic in one cluster. */
record Topic(Listing listing, List<Log> logs) {
    UUID id() {
        return listing.id();
    }

    String name() {
        return listing.name();
    }

    /** Empty if there is no such partition. */
    Log log(int partition) {
        return partition < logs.size() ? logs.get(partition) : Log.EMPTY;
    }

    Topic with(int partition, Log log) {
        List<Log> changed = new ArrayList<>(logs);
        changed.set(partition, log);
        return new Topic(listing, List.copyOf(changed));
    }

    @Override
    public String toString() {
        return listing + " "
                + logs.stream()
                        .map(log -> log.entries() + "@" + log.committed())
                        .toList();
    }
}
