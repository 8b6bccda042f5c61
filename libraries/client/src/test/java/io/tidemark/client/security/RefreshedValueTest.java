// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RefreshedValueTest {
    private final AtomicLong nowMs = new AtomicLong();
    private final Queue<String> source = new ArrayDeque<>();
    private final Queue<Runnable> loads = new ArrayDeque<>();
    private final RefreshedValue value = new RefreshedValue(source::remove, nowMs::get);

    @Test
    void aBusyClientDoesNotWaitForARefreshButAnIdleOneDoes() {
        source.addAll(List.of("first", "second"));
        assertThat(value.get(Runnable::run)).isCompletedWithValue("first");
        nowMs.set(RefreshedValue.REFRESH_MS);
        assertThat(value.get(loads::add)).isCompletedWithValue("first");
        nowMs.set(RefreshedValue.STALE_MS);
        CompletableFuture<String> waiting = value.get(loads::add);

        assertThat(loads).hasSize(1);
        loads.remove().run();
        assertThat(waiting).isCompletedWithValue("second");
    }

    @Test
    void aFailedLoadFailsOnlyWithoutAnEarlierValue() {
        assertThat(value.get(Runnable::run)).isCompletedExceptionally();
        source.add("first");
        assertThat(value.get(Runnable::run)).isCompletedWithValue("first");
        nowMs.set(RefreshedValue.STALE_MS);
        assertThat(value.get(Runnable::run)).isCompletedWithValue("first");
    }
}
