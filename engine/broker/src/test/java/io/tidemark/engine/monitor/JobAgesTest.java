// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.BackupCommands;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.TableChanges;
import io.tidemark.metadata.image.Tables;
import io.tidemark.metadata.image.Uuids;
import io.tidemark.v1.BackupStatus;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class JobAgesTest {
    @Test
    void aJobCountsFromItsLastSuccessOrFrom1970() throws IOException {
        BackupStatus.Builder status = BackupStatus.newBuilder().setTopicId(Uuids.toBytes(Fixtures.TOPIC));
        assertThat(ages(status)).isEmpty();

        status.setRestorableUntilMs(1);
        assertThat(ages(status)).containsExactlyInAnyOrder("restore_drill_age_seconds 9.0", "prune_age_seconds 9.0");

        status.getDrillBuilder().setTimeMs(8_000).setLastPassedMs(2_000);
        status.getPruneBuilder().setTimeMs(8_000).setPassed(true);
        assertThat(ages(status)).containsExactlyInAnyOrder("restore_drill_age_seconds 7.0", "prune_age_seconds 1.0");
    }

    private static List<String> ages(BackupStatus.Builder status) throws IOException {
        ClusterImage base = Fixtures.image(Fixtures.inSync(1));
        ClusterImage image = new ClusterImage(
                9,
                "cluster",
                base.brokers(),
                base.topics(),
                TreePMap.empty(),
                TreePMap.empty(),
                0,
                FeatureLevel.LATEST,
                Tables.EMPTY.apply(TableChanges.NONE.put(BackupCommands.TABLE, status.build())));
        return Fixtures.series(ClusterSamples.of(image, 9_000, 0)).stream()
                .filter(line -> line.matches("(restore_drill|prune)_age.*"))
                .toList();
    }
}
