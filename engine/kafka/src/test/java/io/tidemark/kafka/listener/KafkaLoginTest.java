// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.tidemark.engine.memory.MemoryLimits;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.engine.observe.EngineMetrics;
import io.tidemark.engine.request.AuditLog;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.security.acl.AclAuthorizer;
import io.tidemark.engine.security.login.Authenticator;
import io.tidemark.engine.security.login.LoginEvents;
import io.tidemark.engine.security.login.LoginException;
import io.tidemark.engine.security.login.LoginSettings;
import io.tidemark.engine.security.login.Peer;
import io.tidemark.engine.security.login.PrincipalRules;
import io.tidemark.engine.security.login.Session;
import io.tidemark.engine.security.login.Users;
import io.tidemark.engine.transport.connection.ConnectionLimits;
import io.tidemark.engine.transport.connection.ConnectionShares;
import io.tidemark.engine.transport.login.WaitingConnections;
import io.tidemark.kafka.api.KafkaApi;
import io.tidemark.v1.AuthorizationMode;
import io.tidemark.v1.ScramMechanism;
import io.tidemark.v1.ScramVerifier;
import io.tidemark.wire.ConnectionKind;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class KafkaLoginTest {
    private static final int FRAME_BYTES = 500_000;

    private final NodeMemory memory = NodeMemory.of(new MemoryLimits(8 << 20, 8 << 20));
    private final ApiTable apis = new ApiTable(
            List.of(KafkaApi.of(
                    ApiKeys.PRODUCE, 3, 11, ApiMessage.class, (call, request) -> new CompletableFuture<>())),
            new EngineMetrics(new SimpleMeterRegistry()));

    private static final class NoUsers implements Users, LoginEvents {
        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public @Nullable ScramVerifier verifier(String user, ScramMechanism mechanism) {
            return null;
        }

        @Override
        public byte[] decoyKey() {
            return new byte[1];
        }

        @Override
        public void onRequest(Peer peer, Session session) {}

        @Override
        public void onFailure(Peer peer, String user, LoginException failure) {}

        @Override
        public List<ScramMechanism> newestFirst(String user) {
            return List.of(ScramMechanism.SCRAM_MECHANISM_SHA_256, ScramMechanism.SCRAM_MECHANISM_SHA_512);
        }
    }

    private static ConnectionLimits limitOfOne() {
        ConnectionLimits limits = new ConnectionLimits(new MemoryLimits(160 << 10, 1 << 30), true);
        limits.shareAmongUsers(new AclAuthorizer(
                AuthorizationMode.AUTHORIZATION_MODE_ENFORCE, Set.of(), AuditLog.NONE, (limit, user) -> {}, Set.of()));
        return limits;
    }

    @Test
    void aConnectionThatGetsItsPlaceWithItsFirstRequestIsChargedForThatRequest() throws IOException {
        ConnectionLimits limits = limitOfOne();
        EmbeddedChannel earlier = new EmbeddedChannel();
        EmbeddedChannel channel = new EmbeddedChannel();
        assertThat(limits.admit(earlier, ConnectionKind.CLIENT)).isTrue();
        assertThat(ConnectionShares.claim(earlier, Principal.ANONYMOUS)).isNull();
        assertThat(limits.admit(channel, ConnectionKind.CLIENT)).isTrue();
        LoginSettings settings =
                new LoginSettings(false, true, List.of(), PrincipalRules.parse("DEFAULT"), null, Map.of());

        try (Authenticator logins = new Authenticator(settings, new NoUsers(), new NoUsers(), Clock.system())) {
            Peer peer = new Peer("kafka", "127.0.0.1:1", true, null, -1);
            KafkaLogin login =
                    new KafkaLogin(logins, new WaitingConnections(8, () -> {}), Clock.system(), channel, peer);
            channel.pipeline().addLast(new KafkaConnection(channel, apis, memory, FRAME_BYTES, caller -> 0, login));
            assertThat(login.isIdentified()).isFalse();

            earlier.finishAndReleaseAll();
            channel.writeInbound(Unpooled.buffer()
                    .writeInt(FRAME_BYTES)
                    .writeShort(ApiKeys.PRODUCE.id)
                    .writeShort(9));

            assertThat(login.isIdentified()).isTrue();
            assertThat(memory.receive().usedBytes()).isEqualTo(FRAME_BYTES);
        } finally {
            channel.finishAndReleaseAll();
        }
    }
}
