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

class AgesTest {
    private static final long RECORDED_MS = 100_000;

    @Test
    void aTimeInTheFutureHasNoAgeUnlessClocksMerelyDiffer() throws IOException {
        assertThat(ages(RECORDED_MS + 2_000)).hasSize(3).allMatch(line -> line.endsWith(" 2.0"));
        assertThat(ages(RECORDED_MS - 5_000)).hasSize(3).allMatch(line -> line.endsWith(" 0.0"));
        assertThat(ages(RECORDED_MS - 5_001)).isEmpty();
    }

    private static List<String> ages(long wallMs) throws IOException {
        BackupStatus.Builder status = BackupStatus.newBuilder()
                .setTopicId(Uuids.toBytes(Fixtures.TOPIC))
                .setRestorableUntilMs(RECORDED_MS);
        status.getDrillBuilder().setTimeMs(RECORDED_MS).setPassed(true);
        status.getPruneBuilder().setTimeMs(RECORDED_MS).setPassed(true);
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
        return Fixtures.series(ClusterSamples.of(image, wallMs, 1)).stream()
                .filter(line -> line.contains("_age_seconds"))
                .toList();
    }
}
