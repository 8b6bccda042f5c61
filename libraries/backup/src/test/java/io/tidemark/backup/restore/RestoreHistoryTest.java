// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.backup.catalog.ArrivedBatch;
import io.tidemark.backup.model.ModelLog;
import io.tidemark.backup.model.ModelSource;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.SourceModel.View;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.backup.run.BackupListener;
import io.tidemark.backup.run.BackupOptions;
import io.tidemark.backup.store.MemoryStore;
import io.tidemark.v1.TopicLifetimes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which history a restore follows when the backup has several for one name. */
class RestoreHistoryTest {
    private static final RestoreOptions ALL = RestoreOptions.defaults();
    private static final RestoreOptions ORDERS = ALL.withTopics(Pattern.compile("orders"));

    private final SourceModel source = new SourceModel(1);
    private final SourceModel.Topic old = source.create("orders", 1);
    private final TargetModel target = new TargetModel();

    private RestorePlan restore(RestoreOptions options) {
        return Restore.prepare(source.repository(), target, options).run().plan();
    }

    /** Backs up a good and a bad write, then replaces the topic as a restore to the good one would. */
    private SourceModel.Topic replace(BackupOptions options) {
        old.write(0, 1);
        old.write(0, 2);
        source.backUp(options);
        old.name = "aside";
        SourceModel.Topic replacement = source.create("orders", 1);
        replacement.logs.get(0).batches.add(old.logs.get(0).batches.get(0));
        replacement.logs.get(0).end = 1;
        return replacement;
    }

    @Test
    void aReplacedTopicThatLeftTheFilterDoesNotHoldTheDefaultPointBack() {
        BackupOptions filtered = BackupOptions.defaults().withTopics(Pattern.compile("orders"));
        SourceModel.Topic replacement = replace(filtered);
        source.backUp(filtered);
        replacement.write(0, 3);
        source.backUp(filtered);
        restore(ORDERS);
        assertThat(target.views()).isEqualTo(Map.of("orders", replacement.view()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplacementHasTheNameOnceItTakesTheWrites(boolean oldIsDeleted) {
        SourceModel.Topic replacement = replace(BackupOptions.defaults());
        long timeMs = replacement.write(0, 3);
        View expected = replacement.view();
        replacement.write(0, 4);
        if (oldIsDeleted) {
            old.delete();
        }
        source.backUp();
        RestorePlan plan = restore(ALL.withTime(timeMs));
        assertThat(plan.warnings()).anyMatch(text -> text.contains("uses the newer"));
        assertThat(plan.omissions()).noneMatch(text -> text.contains("uses the newer"));
        assertThat(target.views())
                .isEqualTo(oldIsDeleted ? Map.of("orders", expected) : Map.of("orders", expected, "aside", old.view()));
    }

    @Test
    void theOldTopicKeepsTheNameUntilTheReplacementsFirstWrite() {
        long timeMs = replace(BackupOptions.defaults()).write(0, 3) - 1;
        source.backUp();
        assertThat(restore(ORDERS.withTime(timeMs)).omissions())
                .singleElement()
                .asString()
                .contains("do not show when", "uses the older");
        assertThat(target.views()).isEqualTo(Map.of("orders", old.view()));
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 0", "false, 1000"})
    void aLaterCopyDoesNotStandInForATopicThatWasDeletedBeforeItsBackup(boolean wasEmpty, long controllerAheadMs) {
        TopicLifetimes.Builder lifetimes = TopicLifetimes.newBuilder();
        source.lifetimes = lifetimes;
        if (!wasEmpty) {
            old.write(0, 1);
        }
        source.backUp();
        source.shiftClock(10_000);
        old.write(0, 2);
        List<ArrivedBatch> copied = List.copyOf(old.logs.get(0).batches);
        long timeMs = old.write(0, 3);
        old.delete();
        SourceModel.Log copy = source.create("orders", 1).logs.get(0);
        copy.batches.addAll(copied);
        copy.end = copied.size();
        lifetimes.getTopicsBuilder(0).setCreatedMs(lifetimes.getTopics(0).getCreatedMs() + controllerAheadMs);
        source.backUp();

        RestorePlan plan = Restore.prepare(source.repository(), target, ORDERS.withTime(timeMs))
                .plan();

        assertThat(plan.problems()).anyMatch(text -> text.startsWith("Topic orders is incomplete"));
    }

    @Test
    void aTopicThatWasFilledUnderAnotherNameDoesNotDisplaceOneInUse() {
        source.backUp();
        SourceModel.Topic next = source.create("next", 1);
        long timeMs = next.write(0, 1);
        View expected = old.view();
        old.write(0, 2);
        old.name = "aside";
        next.name = "orders";
        source.backUp();
        restore(ORDERS.withTime(timeMs));
        assertThat(target.views()).isEqualTo(Map.of("orders", expected));
    }

    @Test
    void acceptingGapsDoesNotPreferAnUnfinishedCopyToTheCompleteOne() {
        ModelSource cluster = new ModelSource("east");
        MemoryStore store = new MemoryStore();
        ModelLog users = cluster.define("users", 1, Map.of("cleanup.policy", "compact", "delete.retention.ms", "0"));
        users.fill(10);
        cluster.backUp(store);
        users.append("k1", null);
        users.compact(true);
        BackupOptions failing = ModelSource.QUICK
                .withTimeout(Duration.ofMillis(10))
                .withListener(new BackupListener() {
                    @Override
                    public void onWarning(String copyingAgain) {
                        users.setOffline(true);
                    }
                });
        assertThatThrownBy(() -> cluster.backUp(store, failing)).hasMessageContaining("no leader");

        Restore restore =
                Restore.prepare(Repository.open(store, null), target, ALL.with(RestoreOptions.Flag.ALLOW_GAPS));
        assertThat(restore.run().records()).isEqualTo(10);
    }
}
