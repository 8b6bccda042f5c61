// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.broker.KafkaSettings;
import io.tidemark.engine.memory.NodeMemory;
import io.tidemark.engine.request.ByteRateQuota;
import io.tidemark.engine.transport.login.Logins;
import io.tidemark.engine.transport.login.TlsDetector;
import io.tidemark.kafka.KafkaProtocol;
import io.tidemark.kafka.admin.AdminApis;
import io.tidemark.kafka.api.KafkaApi;
import io.tidemark.kafka.api.KafkaEndpoints;
import io.tidemark.kafka.data.DataApis;
import io.tidemark.kafka.group.GroupApis;
import io.tidemark.metadata.image.BrokerListeners;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Assembles the API table of one broker. */
public final class KafkaListener implements KafkaProtocol {
    @Override
    public Function<Channel, ChannelHandler> open(BrokerContext broker, KafkaSettings settings) {
        ApiTable table = new ApiTable(apis(broker, settings), broker.metrics());
        NodeMemory memory = broker.dataPath().memory();
        int frameBytes = Math.max(Math.max(FrameReader.ORDINARY_BYTES, 2 * settings.maxMessageBytes()), (int)
                memory.limits().largeRequestBytes());
        ByteRateQuota quota = broker.dataPath().quotas().produce();
        Logins logins = broker.loops().logins();
        if (logins == null) {
            return channel -> new KafkaConnection(channel, table, memory, frameBytes, quota::throttleMs, null);
        }
        return channel -> {
            logins.unauthenticated().add(channel);
            return new TlsDetector(logins, BrokerListeners.KAFKA, peer -> {
                if (!peer.encrypted()) {
                    logins.tls().onPlaintext(channel);
                }
                return new KafkaConnection(
                        channel,
                        table,
                        memory,
                        frameBytes,
                        quota::throttleMs,
                        new KafkaLogin(
                                logins.authenticator(), logins.unauthenticated(), broker.clock(), channel, peer));
            });
        };
    }

    private static List<KafkaApi> apis(BrokerContext broker, KafkaSettings settings) {
        KafkaEndpoints endpoints = new KafkaEndpoints(broker.identity().brokerId(), settings.advertisedListener());
        List<KafkaApi> apis = new ArrayList<>(DataApis.of(broker, settings, endpoints));
        apis.addAll(GroupApis.of(broker, endpoints));
        apis.addAll(AdminApis.of(broker, endpoints));
        if (broker.loops().logins() != null) {
            apis.addAll(KafkaLogin.apis());
        }
        return apis;
    }
}
