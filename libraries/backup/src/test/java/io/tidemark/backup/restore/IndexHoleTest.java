// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.format.Author;
import io.tidemark.backup.format.Change;
import io.tidemark.backup.repository.RepositoryWriter;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.restore.plan.TopicPlan;
import io.tidemark.backup.run.BackupOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore does not trust that the indexes list every offset once. Each backup run here writes one index. */
class IndexHoleTest {
    private final SourceModel source = new SourceModel(1);
    private final SourceModel.Topic topic = source.create("orders", 1);
    private final List<Long> timesMs = new ArrayList<>();

    IndexHoleTest() {

        for (int run = 0; run < 3; run++) {
            topic.write(0, 1, 2);
            timesMs.add(source.backUp());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void unlistedOffsetsAreALoss(int index) {
        changeIndexes(indexes -> indexes.remove(index));
        String loss = "Offsets " + 2 * index + " to " + (2 * index + 1) + " of orders-0 are lost";

        for (RestoreOptions options :
                List.of(RestoreOptions.defaults(), RestoreOptions.defaults().withTime(timesMs.get(2)))) {
            assertThat(plan(options).problems()).singleElement().asString().contains(loss);
            RestorePlan accepted = plan(options.with(RestoreOptions.Flag.ALLOW_GAPS));
            assertThat(accepted.problems()).isEmpty();
            assertThat(accepted.omissions()).anyMatch(omission -> omission.contains(loss));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aHoleJustBeforeTheTimeIsFoundHoweverMuchFollows(int index) {
        topic.write(0, 1, 2);
        source.backUp();
        changeIndexes(indexes -> indexes.remove(index));

        assertThat(plan(RestoreOptions.defaults().withTime(timesMs.get(index))).problems())
                .singleElement()
                .asString()
                .contains("Offsets " + 2 * index + " to " + (2 * index + 1) + " of orders-0 are lost");
    }

    @Test
    void aHoleAtTheEndIsALossUnlessAListedRecordArrivedBetweenTheTimeAndTheHole() {
        changeIndexes(indexes -> indexes.remove(2));

        assertThat(plan(RestoreOptions.defaults().withTime(timesMs.get(0))).problems())
                .isEmpty();
        assertThat(plan(RestoreOptions.defaults().withTime(timesMs.get(1))).problems())
                .singleElement()
                .asString()
                .contains("Offsets 4 to 5");
    }

    /** The index with the late topic's old record also has a much later record of the other, but not its next one. */
    @Test
    void aTopicThatWasCopiedLateLeavesNoHoleInAnother() {
        SourceModel.Topic late = source.create("late", 1);
        source.backUp();
        late.write(0, 1);
        long timeMs = source.nowMs();
        for (String topics : List.of("orders", ".*")) {
            source.shiftClock(Duration.ofHours(1).toMillis());
            topic.write(0, 1, 2);
            source.backUp(BackupOptions.defaults().withTopics(Pattern.compile(topics)));
        }

        RestorePlan plan = plan(RestoreOptions.defaults().withTime(timeMs));

        assertThat(plan.problems()).isEmpty();
        assertThat(plan.topics()).map(TopicPlan::sourceName).containsExactly("late", "orders");
    }

    @Test
    void repeatedOffsetsAreRefused() {
        changeIndexes(indexes -> indexes.add(indexes.get(1)));

        assertThat(plan(RestoreOptions.defaults()).problems())
                .singleElement()
                .asString()
                .contains("offset 2 of orders-0 twice");
    }

    private void changeIndexes(Consumer<List<String>> change) {
        RepositoryWriter writer = RepositoryWriter.begin(source.repository(), Author.Role.PRUNE, 0);
        List<String> indexes = new ArrayList<>(writer.state().indexes());
        change.accept(indexes);
        writer.commit(state -> Change.of(new Change.Removal(
                Set.of(), Set.of(), Map.of(), Map.of(), state.indexes().size(), indexes, List.of())));
    }

    private RestorePlan plan(RestoreOptions options) {
        return Restore.prepare(source.repository(), new TargetModel(), options).plan();
    }
}
