// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.restore.plan.RestorePlan;
import io.tidemark.v1.TopicFence;
import io.tidemark.v1.TopicState;
import io.tidemark.wire.ReservedNames;
import org.junit.jupiter.api.Test;

/** A restore into a cluster that takes part in a mirror link. */
class RestoreStandbyTest {
    private static final RestoreOptions REPLACE = RestoreOptions.defaults().with(RestoreOptions.Flag.REPLACE);

    private final SourceModel source = new SourceModel(1);
    private final TargetModel target = new TargetModel();

    RestoreStandbyTest() {
        source.create("orders", 1).write(0, 1);
        source.backUp();
    }

    @Test
    void replacingAMirroredTopicNamesTheStandbyAndItsResync() {
        addMirrored("orders");

        assertThat(PlanNotes.warnings(plan(REPLACE)))
                .singleElement()
                .asString()
                .contains("Cluster west", "orders", "'tidemark mirror resync dr --yes'");
        assertThat(plan(REPLACE).omissions()).isEmpty();
        assertThat(PlanNotes.warnings(plan(REPLACE.withRename("orders", "copy"))))
                .isEmpty();
        assertThat(PlanNotes.warnings(plan(REPLACE.withScratchPrefix("drill."))))
                .isEmpty();
    }

    @Test
    void aTopicThatNoLinkCopiesGetsNoWarning() {
        target.add("orders", TopicState.TOPIC_STATE_WRITABLE);

        assertThat(PlanNotes.warnings(plan(REPLACE))).isEmpty();

        addMirrored("payments");
        assertThat(PlanNotes.warnings(plan(REPLACE))).isEmpty();
    }

    @Test
    void aDeletedTopicNeedsAResyncTooIfTheClusterHasAStandby() {
        assertThat(PlanNotes.warnings(plan(RestoreOptions.defaults()))).isEmpty();

        addMirrored("payments");

        assertThat(PlanNotes.warnings(plan(RestoreOptions.defaults())))
                .singleElement()
                .asString()
                .contains("If another", "orders", "mirror resync");
    }

    @Test
    void soDoesADeletedTopicThatAProducerHasCreatedAgain() {
        var jobs = source.create("jobs", 1);
        jobs.write(0, 1);
        long lastMs = source.backUp();
        jobs.delete();
        source.backUp();
        target.add("jobs", TopicState.TOPIC_STATE_WRITABLE);
        addMirrored("orders");

        assertThat(PlanNotes.warnings(plan(REPLACE.withTime(lastMs))))
                .anySatisfy(warning -> assertThat(warning).contains("If another", "jobs", "mirror resync"));
    }

    @Test
    void aFencedTopicIsNotReplacedByAWritableOne() {
        addFenced("orders");

        assertThat(plan(REPLACE).problems()).singleElement().asString().contains("read-only", "west/dr");
    }

    @Test
    void aNewTopicOnAFencedSiteGetsAWarning() {
        addFenced("payments");

        assertThat(plan(REPLACE).problems()).isEmpty();
        assertThat(PlanNotes.warnings(plan(REPLACE))).singleElement().asString().contains("read-only", "west/dr");
    }

    @Test
    void aDivergedTopicDoesNotMakeItsSiteLookFenced() {
        addFenced("payments.diverged.1");
        target.topic("payments.diverged.1").description().getStatusBuilder().setOwner(ReservedNames.DIVERGED_OWNER);

        assertThat(PlanNotes.warnings(plan(REPLACE))).isEmpty();
    }

    private void addMirrored(String name) {
        target.add(name, TopicState.TOPIC_STATE_WRITABLE);
        target.recorded
                .addStatusesBuilder()
                .setTopicId(target.topic(name).description().getTopicId())
                .getMirrorBuilder()
                .setClusterId("west")
                .setLink("dr");
    }

    private void addFenced(String name) {
        target.add(name, TopicState.TOPIC_STATE_READ_ONLY);
        target.topic(name)
                .description()
                .getStatusBuilder()
                .addFences(TopicFence.newBuilder().setHolder("west/dr").setActive(true));
    }

    private RestorePlan plan(RestoreOptions options) {
        return Restore.prepare(source.repository(), target, options).plan();
    }
}
