// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LoginQueueTest {
    private final List<Runnable> work = new ArrayList<>();
    private final List<String> started = new ArrayList<>();
    private final LoginQueue queue = new LoginQueue(work::add);

    private void submit(String host, String user, int times) {
        for (int i = 0; i < times; i++) {
            Future<?> unused = queue.submit(host, user, () -> {
                started.add(user);
                throw LoginException.refused("wrong");
            });
        }
    }

    @Test
    void aClientThatRepeatsItsLoginIsBoundedAndOthersOvertakeIt() {
        submit("a", "noisy", LoginQueue.USER_MAX);
        assertThatThrownBy(() -> submit("a", "noisy", 1))
                .matches(busy -> LoginException.of(busy).isRetriable());
        submit("a", "neighbor", 1);
        submit("b", "remote", 1);
        work.forEach(Runnable::run);
        assertThat(started).startsWith("noisy", "remote", "neighbor");
        submit("a", "noisy", LoginQueue.USER_MAX);
    }

    @Test
    void busyHostsLeaveRoomForANewOne() {
        for (String host : List.of("a", "b", "c")) {
            IntStream.range(0, LoginQueue.HOST_MAX).forEach(user -> submit(host, "u" + user, 1));
            assertThatThrownBy(() -> submit(host, "more", 1)).hasMessageContaining("too many logins");
        }
        IntStream.range(0, LoginQueue.NODE_MAX / 4).forEach(host -> submit("h" + host, "u", 1));
        assertThatThrownBy(() -> submit("last", "u", 1)).hasMessageContaining("too many logins");
    }
}
