// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.mirror.sync.LinkException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class NamedReadsTest {
    private static final SourceTopic ORDERS = new SourceTopic("orders", new UUID(1, 1), 1, List.of());

    @Test
    void aTopicThatWasDeletedOrReplacedHasNoConfigsAndMakesADrainStartAgain() {
        SourceTopic successor = new SourceTopic("orders", new UUID(2, 2), 1, List.of());
        for (MirrorSource source : List.of(new Refusing(List::of), new Refusing(() -> List.of(successor)))) {
            assertThat(NamedReads.configs(source, ORDERS)).isEmpty();
            assertThatThrownBy(() -> NamedReads.endOffsets(source, ORDERS))
                    .isInstanceOfSatisfying(LinkException.class, failure -> assertThat(failure.error())
                            .isEqualTo(ERROR_CODE_INVALID_UPDATE_VERSION));
        }
    }

    @Test
    void aFailureIsReportedUnlessAListingLacksTheTopic() {
        MirrorSource unreachable = new Refusing(() -> {
            throw new SourceException("timed out", null);
        });
        for (MirrorSource source : List.of(new Refusing(() -> List.of(ORDERS)), unreachable)) {
            assertThatThrownBy(() -> NamedReads.configs(source, ORDERS)).hasMessage("refused");
            assertThatThrownBy(() -> NamedReads.endOffsets(source, ORDERS)).hasMessage("refused");
        }
    }

    /** Lists topics, but fails every request about one. */
    private record Refusing(Supplier<List<SourceTopic>> listing) implements MirrorSource {
        @Override
        public List<SourceTopic> topics() {
            return listing.get();
        }

        @Override
        public String clusterId() {
            return "source";
        }

        @Override
        public Map<String, String> configs(String topic) {
            throw new SourceException("refused", null);
        }

        @Override
        public List<Long> endOffsets(SourceTopic topic) {
            throw new SourceException("refused", null);
        }

        @Override
        public List<String> groups() {
            return List.of();
        }

        @Override
        public List<SourceOffset> groupOffsets(String groupId) {
            return List.of();
        }

        @Override
        public void close() {}
    }
}
