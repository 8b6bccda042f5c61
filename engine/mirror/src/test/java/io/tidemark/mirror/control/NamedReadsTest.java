// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.Outcome;
import io.tidemark.client.TidemarkException;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceOffset;
import io.tidemark.mirror.source.SourceTopic;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.v1.Acl;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class NamedReadsTest {
    private static final SourceTopic ORDERS = new SourceTopic("orders", new UUID(1, 1), 1, List.of());

    @Test
    void aTopicThatWasDeletedOrReplacedHasNoConfigsAndMakesADrainStartAgain() {
        SourceTopic successor = new SourceTopic("orders", new UUID(2, 2), 1, List.of());
        for (MirrorSource source : List.of(new Refusing(List::of), new Refusing(() -> List.of(successor)))) {
            assertThat(new NamedReads(source).configs(ORDERS)).isEmpty();
            assertThatThrownBy(() -> new NamedReads(source).endOffsets(ORDERS))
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
            assertThatThrownBy(() -> new NamedReads(source).configs(ORDERS)).hasMessage("refused");
            assertThatThrownBy(() -> new NamedReads(source).endOffsets(ORDERS)).hasMessage("refused");
        }
    }

    @Test
    void oneListingExplainsAllTopicsThatItLacksButNoLaterDeletion() {
        SourceTopic payments = new SourceTopic("payments", new UUID(2, 2), 1, List.of());
        SourceTopic refunds = new SourceTopic("refunds", new UUID(3, 3), 1, List.of());
        Queue<List<SourceTopic>> listings = new ArrayDeque<>(List.of(List.of(refunds), List.of()));
        NamedReads reads = new NamedReads(new Refusing(listings::remove));

        assertThat(reads.configs(ORDERS)).isEmpty();
        assertThat(reads.configs(payments)).isEmpty();
        assertThat(listings).hasSize(1);
        assertThat(reads.configs(refunds)).isEmpty();
        assertThat(listings).isEmpty();
    }

    @Test
    void aFailedAdminRequestIsReportedUnlessItsTopicIsGone() {
        Supplier<String> request = () -> {
            throw new TidemarkException(ERROR_CODE_REQUEST_TIMED_OUT, "no leader", Outcome.UNKNOWN);
        };

        assertThat(NamedReads.unlessGone(request, () -> true)).isEmpty();
        assertThatThrownBy(() -> NamedReads.unlessGone(request, () -> false)).hasMessageContaining("no leader");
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

        @Override
        public List<String> brokers() {
            return List.of();
        }

        @Override
        public List<Acl> acls() {
            throw new SourceException("this kind of source has no ACLs", null);
        }
    }
}
