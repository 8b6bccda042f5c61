// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.api.internal;

import io.tidemark.kafka.api.KafkaCall;
import java.util.Locale;

/** The library that a connection has named in its ApiVersions request (KIP-511). Only for the connection's thread. */
public final class ClientLibrary implements KafkaCall.ConnectionState {
    private boolean isFranzGo;
    private boolean isJava;
    private boolean isLibrdkafka;
    private boolean tracksEpochs;

    private ClientLibrary() {}

    /** The library of the call's connection. */
    public static ClientLibrary of(KafkaCall call) {
        return call.connectionState(ClientLibrary.class, ClientLibrary::new);
    }

    /** Records the name that the client gave. */
    public void onSoftware(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        isFranzGo = lower.equals("kgo");
        isJava = lower.equals("apache-kafka-java");
        isLibrdkafka = lower.contains("rdkafka") || lower.startsWith("confluent-kafka");
        tracksEpochs = !lower.isEmpty() && !lower.equals("sarama");
    }

    /** False for sarama, and for the libraries that give no name, such as kafka-go. Their leader epoch 0 is an unset field. */
    public boolean tracksEpochs() {
        return tracksEpochs;
    }

    /**
     * Whether it is Apache Kafka's Java client. That keeps its connection to a node id even if the node gets another address. Its
     * admin client takes no addresses from the metadata of topics.
     */
    public boolean isJava() {
        return isJava;
    }

    /** Whether it is librdkafka. That keeps a coordinator's old address for as long as the coordinator has the same node id. */
    public boolean isLibrdkafka() {
        return isLibrdkafka;
    }

    /** Whether it is franz-go. That knows a topic only by the first id that it has seen for the name. */
    public boolean isFranzGo() {
        return isFranzGo;
    }

    @Override
    public void close() {}
}
