// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.Table;
import io.tidemark.v1.BrokerLife;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DraftTablesTest {
    private static final Table<Integer, BrokerLife> NOTES = Table.of(
                    "notes", BrokerLife.parser(), BrokerLife::getBrokerId)
            .ownedByBroker(BrokerLife::getBrokerId)
            .ownedByTopic(row -> TestCluster.TOPIC);

    private final TestCluster cluster = TestCluster.withPartition(1, 0);

    @BeforeEach
    void insertRows() {
        ClusterDraft draft = new ClusterDraft(cluster.image, cluster.nextContext());
        draft.put(NOTES, row(1));
        draft.put(NOTES, row(2));
        cluster.ok(new ClusterCommand.NoOp());
        cluster.image = ClusterImages.apply(
                cluster.image, Objects.requireNonNull(draft.done().delta()));
    }

    @Test
    void aDraftReadsItsOwnWritesAndReportsOnlyNetChanges() {
        ClusterDraft draft = new ClusterDraft(cluster.image, cluster.nextContext());
        draft.remove(NOTES, 1);
        draft.remove(NOTES, 9);
        assertThat(draft.rows(NOTES)).containsOnlyKeys(2);

        draft.put(NOTES, row(1));
        assertThat(draft.done().delta()).isNull();
    }

    @Test
    void rowsAreRemovedWithTheirBroker() {
        cluster.fence(2);
        cluster.ok(new ClusterCommand.UnregisterBroker(cluster.life(2)));

        assertThat(cluster.image.rows(NOTES)).containsOnlyKeys(1);
    }

    @Test
    void rowsSurviveTheGracePeriodOfTheirTopicButNotItsPurge() {
        cluster.ok(new ClusterCommand.DeleteTopic(TestCluster.TOPIC, 1L));
        assertThat(cluster.image.rows(NOTES)).hasSize(2);

        cluster.ok(new ClusterCommand.PurgeTopics(List.of(TestCluster.TOPIC)));
        assertThat(cluster.image.rows(NOTES)).isEmpty();
    }

    private static BrokerLife row(int brokerId) {
        return BrokerLife.newBuilder().setBrokerId(brokerId).build();
    }
}
