// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static io.tidemark.integration.mirror.FollowingClientsTest.missedBootstrap;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The only stall that {@link FollowingClientsTest} excuses is one that no broker could have caused. */
class MissedBootstrapTest {
    private static final String LOST = "%3|1.0|FAIL|rdkafka#consumer-2| [thrd:127.0.0.1:1/3]: Connection refused";
    private static final String OTHER_ARRIVED =
            "%4|2.0|CLUSTERID|rdkafka#consumer-3| [thrd:main]: Broker 127.0.0.1:2/bootstrap reports different ClusterId";

    @Test
    void aClientThatNeverDialledTheNameIsExcused() {
        assertThat(missedBootstrap(List.of(LOST, OTHER_ARRIVED, LOST), 1)).isTrue();
    }

    @Test
    void aClientThatDialledTheNameOrReachedTheNewSiteIsNot() {
        String refused = "%3|2.0|FAIL|rdkafka#consumer-2| [thrd:127.0.0.1:2/bootstrap]: SASL authentication error";
        String arrived = "%4|2.0|CLUSTERID|rdkafka#consumer-2| [thrd:main]: Broker 127.0.0.1:3/1 reports different";

        assertThat(missedBootstrap(List.of(LOST, OTHER_ARRIVED, refused, LOST), 1))
                .isFalse();
        assertThat(missedBootstrap(List.of(LOST, OTHER_ARRIVED, arrived, LOST), 1))
                .isFalse();
    }

    @Test
    void aSecondStalledClientIsNotExcusedByTheFirst() {
        assertThat(missedBootstrap(List.of(LOST, OTHER_ARRIVED), 2)).isFalse();
    }

    @Test
    void nothingIsExcusedUnlessAnotherClientDialledTheName() {
        assertThat(missedBootstrap(List.of(LOST), 1)).isFalse();
        assertThat(missedBootstrap(List.of(), 1)).isFalse();
    }
}
