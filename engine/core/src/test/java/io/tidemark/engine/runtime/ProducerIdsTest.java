// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.v1.ErrorCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ProducerIdsTest {
    private final RecordingMetadata metadata = new RecordingMetadata();
    private final ProducerIds ids = new ProducerIds(metadata);

    private static CommandAnswer block(long first) {
        return new CommandAnswer(ErrorCode.ERROR_CODE_UNSPECIFIED, "", 1, -1, null, List.of(), first);
    }

    @Test
    void asksOnceForManyThatWait() {
        CompletableFuture<CommandAnswer> one = ids.next();
        CompletableFuture<CommandAnswer> two = ids.next();
        assertThat(metadata.commands).hasSize(1);

        metadata.answers.get(0).complete(block(500));

        assertThat(one.join().firstProducerId()).isEqualTo(500);
        assertThat(two.join().firstProducerId()).isEqualTo(501);
        assertThat(ids.next().join().firstProducerId()).isEqualTo(502);
    }

    @Test
    void hasIdsBeforeTheFirstProducerAndBeforeABlockIsUsedUp() {
        ids.prefetch();
        metadata.answers.get(0).complete(block(0));
        ids.prefetch();
        assertThat(metadata.commands).hasSize(1);
        take(0, ProducerIds.BLOCK_SIZE / 2);

        metadata.answers.get(1).complete(block(70_000));

        take(ProducerIds.BLOCK_SIZE / 2, ProducerIds.BLOCK_SIZE);
        take(70_000, 70_000 + ProducerIds.BLOCK_SIZE);
        assertThat(ids.next()).isNotCompleted();
        assertThat(metadata.commands).hasSize(3);
    }

    @Test
    void aFailedPrefetchCostsNoIdAndIsRepeated() {
        ids.prefetch();
        metadata.answers.get(0).complete(block(0));
        take(0, ProducerIds.BLOCK_SIZE / 2);

        metadata.answers.get(1).completeExceptionally(new IllegalStateException("no leader"));
        assertThat(metadata.commands).hasSize(2);

        take(ProducerIds.BLOCK_SIZE / 2, ProducerIds.BLOCK_SIZE);
        assertThat(metadata.commands).hasSize(3);
    }

    private void take(long firstId, long endId) {
        for (long id = firstId; id < endId; id++) {
            assertThat(ids.next().getNow(block(-1)).firstProducerId()).isEqualTo(id);
        }
    }

    @Test
    void passesTheControllersRefusalOn() {
        CompletableFuture<CommandAnswer> waiting = ids.next();
        metadata.answers
                .get(0)
                .complete(CommandAnswer.failed(ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE, "no leader", -1));

        assertThat(waiting.join().error()).isEqualTo(ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE);
        assertThat(ids.next()).isNotCompleted();
        assertThat(metadata.commands).hasSize(2);
    }
}
