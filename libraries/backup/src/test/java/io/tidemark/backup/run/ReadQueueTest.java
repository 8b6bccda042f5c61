// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.catalog.TopicSettings;
import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.source.BackupSource;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.backup.store.ObjectStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ReadQueueTest {
    private static final int RECORDS = 30;

    private final ObjectStore store = new MemoryStore();
    private final ModelSource source = new ModelSource("east");
    private final ModelLog busy = source.define("orders", 20, Map.of());

    @Test
    void aSourceThatReadsAheadIsNotAskedAgainForItsQuietPartitions() {
        Subscriptions polls = new Subscriptions();
        try (Backup backup = Backup.create(polls, store, ModelSource.QUICK.withInterval(Duration.ofHours(1)))) {
            polls.onEnd = backup::stop;
            assertThat(backup.follow().records()).isEqualTo(RECORDS);
        }

        assertThat(polls.asked)
                .filteredOn(position -> position.partition() == 1)
                .as("before and after the first commit")
                .hasSize(2);
        assertThat(Stored.catalog(store).timelines())
                .allMatch(timeline -> timeline.gaps().isEmpty());
    }

    /** After its first result, only partition 0 has more. Each of its records is deleted once it has been read. */
    private final class Subscriptions implements BackupSource {
        final List<Position> asked = new ArrayList<>();
        Runnable onEnd = () -> {};
        private final Map<Integer, Position> wanted = new HashMap<>();
        private boolean hasResponded;

        @Override
        public boolean setReadAhead(int renewalMs) {
            return true;
        }

        @Override
        public Map<Position, Read> read(List<Position> positions, int maxBytes) {
            asked.addAll(positions);
            positions.forEach(position -> wanted.put(position.partition(), position));
            List<Position> answered = wanted.values().stream()
                    .filter(position -> !hasResponded || position.partition() == 0)
                    .toList();
            wanted.values().removeAll(answered);
            if (hasResponded && !answered.isEmpty() && wanted.containsKey(1)) {
                busy.trim(busy.endOffset());
                busy.fill(busy.endOffset() < RECORDS ? 1 : 0);
                if (answered.get(0).offset() == RECORDS) {
                    onEnd.run();
                }
            }
            hasResponded = true;
            return source.read(answered, maxBytes);
        }

        @Override
        public String clusterId() {
            return source.clusterId();
        }

        @Override
        public long nowMs() {
            return source.nowMs();
        }

        @Override
        public Map<UUID, TopicSettings> topics() {
            return source.topics();
        }
    }
}
