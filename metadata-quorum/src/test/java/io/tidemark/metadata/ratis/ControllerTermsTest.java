// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand.AllocateProducerIds;
import io.tidemark.metadata.image.ControllerTerms;
import io.tidemark.v1.ClusterHistory;
import io.tidemark.v1.HistoryPosition;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("ci")
class ControllerTermsTest {
    @Test
    void onlyARestartOfAllVotersIsAStop(@TempDir Path root) throws Exception {
        try (TestQuorum quorum = TestQuorum.started(root)) {
            HistoryPosition first =
                    since(quorum, HistoryPosition.getDefaultInstance()).getPosition();
            quorum.stop(quorum.awaitController());
            long runningMs = System.currentTimeMillis();

            ClusterHistory elected = since(quorum, first);

            assertThat(elected.getPosition().getTermId()).isNotEqualTo(first.getTermId());
            assertThat(elected.getRestartsList()).isEmpty();

            quorum.runningIds().forEach(quorum::kill);
            long stoppedMs = System.currentTimeMillis();
            quorum.startAll();

            ClusterHistory restarted = since(quorum, elected.getPosition());

            assertThat(restarted.hasRollback()).isFalse();
            assertThat(restarted.getRestartsList()).singleElement().satisfies(term -> {
                assertThat(term.getPreviousMs()).isBetween(runningMs, stoppedMs);
                assertThat(term.getStartedMs()).isGreaterThanOrEqualTo(stoppedMs);
            });
        }
    }

    /** Follows a command, which the record of its controller's term precedes. */
    private static ClusterHistory since(TestQuorum quorum, HistoryPosition position) {
        quorum.awaitEqualImages(QuorumNodeTest.submit(quorum.client(), new AllocateProducerIds(1))
                .index());
        Await.until("the first term", () -> terms(quorum).position() != null);
        return terms(quorum).since(position);
    }

    private static ControllerTerms terms(TestQuorum quorum) {
        return new ControllerTerms(quorum.node(quorum.awaitController()).image());
    }
}
