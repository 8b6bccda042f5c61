// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.format.Layout;
import io.tidemark.backup.model.HookedStore;
import io.tidemark.backup.model.Stored;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.store.ObjectStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A restore reads only the indexes that it needs, once. Each backup run here writes one index. */
@Tag("ci")
class RestoreCostTest {
    private static final RestoreOptions BUSY = RestoreOptions.defaults().withTopics(Pattern.compile("busy"));
    private static final RestoreOptions SMALL = RestoreOptions.defaults().withTopics(Pattern.compile("small"));

    private final SourceModel source = new SourceModel(1);
    private final SourceModel.Topic busy = source.create("busy", 1);
    private final SourceModel.Topic small = source.create("small", 1);
    private final Queue<String> indexReads = new ConcurrentLinkedQueue<>();
    private final TargetModel target = new TargetModel();

    @Test
    void aSmallTopicNeedsOnlyItsOwnIndex() {
        backUp(10);
        small.write(0, 1, 2);
        small.commit("billing", 0, 1);
        backUp(10);

        restore(SMALL);

        assertThat(indexReads).hasSize(1);
        assertThat(target.views()).isEqualTo(Map.of("small", small.view()));
    }

    @Test
    void aFewEntriesInLargeIndexesComeFromTheSummaries() {
        SourceModel.Topic wide = source.create("wide", 520);
        List<Long> timesMs = new ArrayList<>();
        List<SourceModel.View> views = new ArrayList<>();
        for (int run = 0; run < 3; run++) {
            IntStream.range(0, wide.logs.size()).forEach(partition -> wide.write(partition, 1));
            small.write(0, 1, 2);
            small.logs.get(0).start = run;
            timesMs.add(source.backUp());
            views.add(small.view());
        }
        small.write(0, 3);
        source.backUp();

        restore(SMALL.withTime(timesMs.get(0)).withRename("small", "first"));
        assertThat(indexReads)
                .as("only the next index, which shows that none is missing")
                .containsExactly("get " + source.repository().state().indexes().get(1));
        restore(SMALL.withTime(timesMs.get(2)));

        assertThat(target.views()).isEqualTo(Map.of("first", views.get(0), "small", views.get(2)));
        assertThat(Stored.verify(source.store).isIntact()).isTrue();
    }

    @Test
    void anEarlyTimeNeedsOnlyTheNextOfTheLaterIndexes() {
        long timeMs = backUp(3);
        SourceModel.View expected = busy.view();
        backUp(10);

        restore(BUSY.withTime(timeMs));

        assertThat(indexReads).hasSize(3 + 1).doesNotHaveDuplicates();
        assertThat(target.views()).isEqualTo(Map.of("busy", expected));
    }

    @Test
    void recordsThatTheClusterHadDeletedEndTheSearch() {
        backUp(60);
        busy.logs.get(0).start = 58;
        backUp(1);

        restore(BUSY);

        // Up to 32 indexes are read ahead.
        assertThat(indexReads).hasSizeLessThanOrEqualTo(3 + 33).doesNotHaveDuplicates();
        assertThat(target.views()).isEqualTo(Map.of("busy", busy.view()));
    }

    @Test
    void withoutSummariesEveryIndexIsReadOnce() {
        small.write(0, 1);
        backUp(5);
        List<String> summaries = Stored.keys(source.store, Layout.SUMMARIES);
        summaries.forEach(source.store::delete);
        source.store.createIfAbsent(summaries.get(0), new byte[50]);

        restore(SMALL);

        assertThat(indexReads).hasSize(5).doesNotHaveDuplicates();
        assertThat(target.views()).isEqualTo(Map.of("small", small.view()));
    }

    private long backUp(int runs) {
        long timeMs = 0;
        for (int run = 0; run < runs; run++) {
            busy.write(0, run);
            timeMs = source.backUp();
        }
        return timeMs;
    }

    private void restore(RestoreOptions options) {
        ObjectStore counted = new HookedStore(source.store, call -> {
            if (call.startsWith("get index")) {
                indexReads.add(call);
            }
        });
        Restore.prepare(Repository.open(counted, null), target, options).run();
    }
}
