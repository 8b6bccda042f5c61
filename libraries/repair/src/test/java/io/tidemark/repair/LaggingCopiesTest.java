// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tidemark.v1.DescribeBackupsResponse;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LaggingCopiesTest {
    private static final ByteString ORDERS = ByteString.copyFromUtf8("orders");

    @Test
    void aMirrorThatCannotHideRecordsIsNamedForItsTopicsUntilItHasBeenSilentForAWeek() {
        DescribeBackupsResponse.Builder recorded = DescribeBackupsResponse.newBuilder();
        recorded.addStatusesBuilder()
                .setTopicId(ORDERS)
                .getShowingMirrorBuilder()
                .setClusterId("west")
                .setLink("dr");

        assertThat(LaggingCopies.mirrors(recorded.build(), Map.of(ORDERS, "orders")))
                .singleElement()
                .satisfies(warning -> {
                    assertThat(warning.getCode()).isEqualTo("RETRACTIONS_DIFFER");
                    assertThat(warning.getMessage()).contains("dr of cluster west", "orders");
                });
        assertThat(LaggingCopies.mirrors(recorded.build(), Map.of(ByteString.EMPTY, "other")))
                .isEmpty();
        recorded.setWallTimeMs(Duration.ofDays(7).toMillis());
        assertThat(LaggingCopies.mirrors(recorded.build(), Map.of(ORDERS, "orders")))
                .isEmpty();
    }
}
