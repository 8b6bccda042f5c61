// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.request.AuditLog;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.security.acl.AclAuthorizer;
import io.tidemark.v1.AuthorizationMode;
import io.tidemark.wire.ConnectionKind;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ConnectionSharesTest {
    private static final int LIMIT = 20;

    private final ConnectionLimits limits =
            new ConnectionLimits(new MemoryLimits(2 * LIMIT * (80 << 10), 1 << 30), true);
    private final List<String> refused = new ArrayList<>();

    @BeforeEach
    void secure() {
        limits.shareAmongUsers(new AclAuthorizer(
                AuthorizationMode.AUTHORIZATION_MODE_ENFORCE,
                Set.of(Principal.user("root")),
                AuditLog.NONE,
                (limit, user) -> refused.add(user),
                Set.of(Principal.user("root"))));
    }

    private static Channel from(int host) {
        return new EmbeddedChannel() {
            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress("127.0.0." + host, 1);
            }
        };
    }

    /** The connections that the user gets of so many attempts. */
    private List<Channel> connect(String user, int attempts) {
        List<Channel> admitted = new ArrayList<>();
        for (int i = 0; i < attempts; i++) {
            Channel connection = from(1);
            assertThat(limits.admit(connection, ConnectionKind.CLIENT)).isTrue();
            String refusal = ConnectionShares.claim(connection, Principal.user(user));
            if (refusal == null) {
                admitted.add(connection);
            } else {
                assertThat(refusal).contains("User:" + user);
                var unused = connection.close();
            }
        }
        return admitted;
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void busyConnectionsOfAUserAreSuspendedAndResumeWithoutFurtherInput() {
        List<Channel> connections = connect("greedy", 10);
        List<Object> events = new ArrayList<>();
        connections.forEach(connection -> connection.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object ignored) {}

            @Override
            public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                events.add(event);
            }
        }));
        while (events.size() < connections.size()) {
            connections.forEach(connection -> connection.pipeline().fireChannelRead("request"));
        }
        assertThat(events).hasSize(10).containsOnly(ReadTurn.SUSPENDED);

        events.clear();
        while (events.size() < connections.size()) {
            connections.forEach(connection -> ((EmbeddedChannel) connection).runPendingTasks());
        }
        assertThat(events).hasSize(10).containsOnly(ReadTurn.RESUMED);
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aUserIsNotChargedWhileTheThreadIsOffTheProcessor() {
        EmbeddedChannel connection = (EmbeddedChannel) connect("tenant", 1).get(0);
        List<Object> events = turnsOf(connection);

        for (int attempt = 0; attempt < 5; attempt++) {
            events.clear();
            connection.pipeline().fireChannelRead(2 * ReadRounds.SOLE_QUANTUM_NANOS);
            if (events.isEmpty()) {
                break;
            }
            // Class loading can use up the first turn.
            while (!events.contains(ReadTurn.RESUMED)) {
                connection.runPendingTasks();
            }
        }

        assertThat(events).isEmpty();
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void workBeyondAUsersTurnWaitsBehindOtherUsersAndThenRunsOnce() {
        List<Channel> greedy = connect("greedy", 10);
        Channel tenant = connect("tenant", 1).get(0);
        List<Channel> worked = new ArrayList<>();
        greedy.forEach(connection -> onWork(connection, worked));
        onWork(tenant, worked);

        greedy.forEach(connection -> connection.pipeline().fireUserEventTriggered(WorkTurn.AWAITED));
        greedy.get(1).pipeline().fireUserEventTriggered(WorkTurn.AWAITED);
        tenant.pipeline().fireUserEventTriggered(WorkTurn.AWAITED);
        assertThat(worked).containsExactly(greedy.get(0), tenant);

        while (!worked.containsAll(greedy)) {
            greedy.forEach(connection -> ((EmbeddedChannel) connection).runPendingTasks());
        }
        assertThat(worked).doesNotHaveDuplicates();
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void immediateWorkUsesUpTheTurnButNeverWaitsForIt() {
        Channel connection = connect("greedy", 1).get(0);
        List<Channel> worked = new ArrayList<>();
        onWork(connection, worked);

        Stream.of(WorkTurn.IMMEDIATE, WorkTurn.AWAITED, WorkTurn.IMMEDIATE)
                .forEach(connection.pipeline()::fireUserEventTriggered);

        assertThat(worked).hasSize(2);
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aConnectionWhoseFlushUsesUpTheTurnStopsReading() {
        Channel connection = connect("greedy", 1).get(0);
        connection.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
            @Override
            public void flush(ChannelHandlerContext ctx) {
                useUpTheTurn();
            }
        });
        List<Object> events = turnsOf(connection);

        ReadMeter.flush(connection.pipeline().lastContext());

        assertThat(events).containsExactly(ReadTurn.SUSPENDED);
    }

    private static void useUpTheTurn() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        long endNanos = threads.getCurrentThreadCpuTime() + ReadRounds.FEW_ALLOWANCE_NANOS;
        while (threads.getCurrentThreadCpuTime() <= endNanos) {
            Thread.onSpinWait();
        }
    }

    private static void onWork(Channel connection, List<Channel> worked) {
        connection.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                if (event instanceof WorkTurn) {
                    worked.add(connection);
                    useUpTheTurn();
                }
            }
        });
    }

    /** Records a connection's events. Each message is the number of nanoseconds for which its read parks the thread. */
    private static List<Object> turnsOf(Channel connection) {
        List<Object> events = new ArrayList<>();
        connection.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object nanos) {
                LockSupport.parkNanos((Long) nanos);
            }

            @Override
            public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                events.add(event);
            }
        });
        return events;
    }

    @Test
    void oneUserHasAllConnectionsUntilAnotherCompetes() {
        List<Channel> greedy = connect("greedy", 50);
        assertThat(greedy).hasSize(LIMIT);
        assertThat(refused).containsOnly("greedy");

        assertThat(connect("second", 50)).hasSize(LIMIT / 2);

        assertThat(greedy).filteredOn(Channel::isOpen).isEqualTo(greedy.subList(0, LIMIT / 2));
        assertThat(connect("greedy", 5)).isEmpty();
    }

    @Test
    void aSuperUserConnectsAlthoughManyUsersHaveOneConnectionEach() {
        for (int user = 0; user < LIMIT; user++) {
            assertThat(connect("user" + user, 1)).hasSize(1);
        }
        assertThat(connect("late", 1)).isEmpty();

        List<Channel> root = connect("root", 15);

        assertThat(connect("late", 1)).isEmpty();
        assertThat(root).hasSize(15).allMatch(Channel::isOpen);
    }

    @Test
    void anAnonymousConnectionMovesToTheUserThatLogsIn() {
        List<Channel> connections = connect(Principal.ANONYMOUS.name(), LIMIT);
        assertThat(connections).allMatch(each -> ConnectionShares.claim(each, Principal.user("alice")) == null);

        assertThat(connect("bob", 1)).hasSize(1);
        assertThat(refused).containsExactly("alice");
    }

    @Test
    void anAddressHasItsOwnLimitWhichDoesNotApplyToNodes() {
        limits.limitAddresses(address -> 2);
        List<Channel> three = Stream.of(1, 1, 1).map(ConnectionSharesTest::from).toList();

        assertThat(three).map(each -> limits.admit(each, ConnectionKind.CLIENT)).containsExactly(true, true, false);
        assertThat(limits.admit(from(2), ConnectionKind.CLIENT)).isTrue();
        assertThat(limits.admit(from(1), ConnectionKind.CONTROL)).isTrue();
        var unused = three.get(0).close();
        assertThat(limits.admit(from(1), ConnectionKind.CLIENT)).isTrue();
    }
}
