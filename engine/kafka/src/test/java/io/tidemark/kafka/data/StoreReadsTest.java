// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.OffsetGap;
import io.tidemark.v1.TopicState;
import io.tidemark.v1.TopicStatus;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The offsets from 10 to the fork at 600 are void, and new records begin at 1,000. */
class StoreReadsTest {
    private static final TopicImage TOPIC = withGaps(10, 1_000);

    private final StoreReads connection = new StoreReads();

    @ParameterizedTest
    @CsvSource({"0, true", "10, true", "11, false", "600, false", "999, false", "1000, true"})
    void refusesAStoreThatIsAheadOfTheKeptHistory(long position, boolean isServed) {
        assertThat(connection.admits(TOPIC, 0, position, position + 1)).isEqualTo(isServed);
    }

    @Test
    void aRebuildCrossesTheGapBatchByBatchAndMayRepeatAFetch() {
        for (long position = 0; position < 1_000; position++) {
            assertThat(connection.admits(TOPIC, 0, position, position)).isTrue();
            assertThat(connection.admits(TOPIC, 0, position, position + 1)).isTrue();
            assertThat(connection.admits(TOPIC, 0, position, position + 1)).isTrue();
        }
    }

    @Test
    void neitherASeekNorAnotherConnectionContinuesARebuild() {
        connection.admits(TOPIC, 0, 5, 300);

        assertThat(new StoreReads().admits(TOPIC, 0, 300, 301)).isFalse();
        assertThat(connection.admits(TOPIC, 0, 299, 300)).isFalse();
    }

    @Test
    void aRebuildMayBeginAtAnOffsetInTheGapThatItHasLookedUp() {
        connection.onListed(TOPIC, 0, 600);

        assertThat(connection.admits(TOPIC, 0, 600, 1_000)).isTrue();
    }

    @Test
    void aResponseFromBeforeAGapExcusesNothing() {
        connection.admits(withGaps(), 0, 5, 300);
        assertThat(connection.admits(TOPIC, 0, 300, 301)).isFalse();

        connection.admits(TOPIC, 0, 5, 300);
        assertThat(connection.admits(withGaps(10, 1_000, 3, 2_000), 0, 300, 301))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"50, false", "1020, true", "1021, false", "2020, true"})
    void aStoreThatMissedTwoFailoversIsCheckedAgainstBoth(long position, boolean isServed) {
        assertThat(connection.admits(withGaps(10, 1_000, 1_020, 2_020), 0, position, position))
                .isEqualTo(isServed);
    }

    @Test
    void aPartitionThatWasAddedLaterHasNoGap() {
        assertThat(connection.admits(TOPIC, 1, 600, 601)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "my-bank-UUID-admin, my-bank-totals-changelog, TOPIC_STATE_MIRROR, true",
        "my-bank-UUID-admin, my-bank-totals-changelog, TOPIC_STATE_WRITABLE, false",
        "my-bank-UUID-admin, my-bank-payments, TOPIC_STATE_MIRROR, false",
        "monitor-UUID-admin, my-bank-totals-changelog, TOPIC_STATE_MIRROR, false",
        "chosen-id-admin, my-bank-totals-changelog, TOPIC_STATE_MIRROR, true",
        "no-redirect-admin, my-bank-totals-changelog, TOPIC_STATE_MIRROR, false",
        "adminclient-1, my-bank-totals-changelog, TOPIC_STATE_MIRROR, false"
    })
    void onlyStreamsWaitsForTheEndOfAMirroredChangelog(String clientId, String name, TopicState state, boolean waits) {
        TopicImage topic = new TopicImage(new UUID(1, 1), name, List.of(), new TreeMap<>())
                .withStatus(TopicStatus.newBuilder().setState(state).build());

        assertThat(StoreReads.awaitsPromotion(clientId.replace("UUID", new UUID(-7, 9).toString()), topic))
                .isEqualTo(waits);
    }

    private static TopicImage withGaps(long... bounds) {
        TopicStatus.Builder status = TopicStatus.newBuilder();
        for (int i = 0; i < bounds.length; i += 2) {
            status.addGaps(OffsetGap.newBuilder().addCommonEnds(bounds[i]).addResumeOffsets(bounds[i + 1]));
        }
        return new TopicImage(new UUID(1, 1), "t", List.of(), new TreeMap<>()).withStatus(status.build());
    }
}
