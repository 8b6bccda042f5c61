// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.util.AttributeKey;
import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.broker.KafkaSettings;
import java.util.function.Function;

/** Speaks Kafka's protocol on the connections of one broker. Loaded through {@link KafkaClasses}. */
public interface KafkaProtocol {
    /** The name of the listener that accepted a connection. Absent for {@code kafka.listener}. */
    AttributeKey<String> LISTENER = AttributeKey.valueOf(KafkaProtocol.class, "listener");

    /** Builds the request handlers, which takes long, and returns a factory of one channel handler per connection. */
    Function<Channel, ChannelHandler> open(BrokerContext broker, KafkaSettings settings);
}
