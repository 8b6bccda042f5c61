// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LoginQueueTest {
    private final Deque<Runnable> work = new ArrayDeque<>();
    private final List<String> started = new ArrayList<>();
    private final LoginQueue queue = new LoginQueue(work::add, 0);

    private static Peer peer(String address) {
        return new Peer("grpc", address, true, null, -1);
    }

    private void runAll() {
        while (!work.isEmpty()) {
            work.remove().run();
        }
    }

    private void submit(String address, String user, int times) {
        for (int i = 0; i < times; i++) {
            Future<?> unused = queue.submit(peer(address), user, () -> {
                started.add(user);
                throw LoginException.refused("wrong");
            });
        }
    }

    @Test
    void aClientThatRepeatsItsLoginIsBoundedAndOthersOvertakeIt() {
        submit("a:1", "noisy", LoginQueue.USER_MAX);
        assertThatThrownBy(() -> submit("a:1", "noisy", 1))
                .matches(busy -> LoginException.of(busy).isRetriable());
        submit("a:1", "neighbor", 1);
        submit("b:1", "remote", 1);
        runAll();
        assertThat(started).startsWith("noisy", "remote", "neighbor");
        submit("a:1", "noisy", LoginQueue.USER_MAX);
    }

    @Test
    void guessesLeaveRoomForAnotherConnectionOfTheSameHostAndUser() {
        submit("a:1", "alice", LoginQueue.USER_MAX);
        IntStream.range(LoginQueue.USER_MAX, LoginQueue.BUSY).forEach(user -> submit("a:1", "u" + user, 1));
        assertThatThrownBy(() -> submit("a:1", "more", 1)).hasMessageContaining("too many logins");

        submit("a:2", "alice", 1);
        queue.abandon(peer("a:1"));
        runAll();

        assertThat(started).containsExactly("alice");
    }

    @Test
    void busyHostsLeaveRoomForANewOne() {
        IntStream.range(0, LoginQueue.NODE_MAX * 3 / 4).forEach(port -> submit("a:" + port, "u", 1));
        assertThatThrownBy(() -> submit("a:9999", "more", 1)).hasMessageContaining("too many logins");
        IntStream.range(0, LoginQueue.NODE_MAX / 4).forEach(host -> submit("h" + host + ":1", "u", 1));
        assertThatThrownBy(() -> submit("last:1", "u", 1)).hasMessageContaining("too many logins");
    }
}
