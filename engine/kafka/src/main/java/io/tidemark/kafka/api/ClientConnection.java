// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.api;

import java.util.Locale;

/**
 * What a connection has revealed about its client.
 *
 * <p>It also decides whether an EndTxn may be refused once. In transaction version 1, a delayed EndTxn has the same bytes as the
 * next one (KAFKA-17754), so a coordinator asks for a repetition unless the last add came on the same connection. KafkaJS would
 * report that as a failed commit. It never resends an EndTxn either, so it needs no such protection.
 *
 * <p>Only for the connection's thread.
 */
public final class ClientConnection implements KafkaCall.ConnectionState {
    private static final int NAMES_SOFTWARE_VERSION = 3;

    private boolean namesSoftware;
    private boolean hasAddedSinceEnd;
    private boolean isFranzGo;
    private boolean isJava;
    private boolean isLibrdkafka;
    private boolean tracksEpochs;

    private ClientConnection() {}

    /** The state of the call's connection. */
    public static ClientConnection of(KafkaCall call) {
        return call.connectionState(ClientConnection.class, ClientConnection::new);
    }

    /** Records the version of an ApiVersions request. */
    public void onApiVersions(short version) {
        namesSoftware |= version >= NAMES_SOFTWARE_VERSION;
    }

    /** Whether the client has named its software on this connection (KIP-511). */
    public boolean namesSoftware() {
        return namesSoftware;
    }

    /** Records the library that the client has named in its ApiVersions request (KIP-511). */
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

    /** Records an AddPartitionsToTxn or AddOffsetsToTxn request. */
    public void onAdd() {
        hasAddedSinceEnd = true;
    }

    /**
     * Records an EndTxn request, and returns whether the coordinator should check its connection. Clients that name their software
     * (KIP-511) repeat a refused request. For the others, only a connection that has added participants is checked: that passes
     * unless the client has continued on another one.
     */
    public boolean onEnd() {
        boolean isChecked = namesSoftware || hasAddedSinceEnd;
        hasAddedSinceEnd = false;
        return isChecked;
    }

    @Override
    public void close() {}
}
