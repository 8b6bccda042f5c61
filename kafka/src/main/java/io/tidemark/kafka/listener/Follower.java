// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.kafka.api.KafkaCall;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What a connection has shown of its client, as far as that decides how the client follows a switch. Only for the connection's thread. */
final class Follower implements KafkaCall.ConnectionState {
    final long openedNanos = System.nanoTime();

    /** The last topic of this cluster's own that the connection named during a redirect; null if none. */
    @Nullable
    String ownTopic;

    /** Whether a request on this connection was refused because its topics have moved. */
    boolean wasRefused;

    /** The index of the image against which the connection's last full fetch was checked. */
    long checkedFetchIndex = -1;

    /** Whether the client has been made to forget its group coordinator. */
    boolean hasResetCoordinator;

    /** Whether the connection's member subscribes to topics by name, and to none that a failback has set aside. */
    boolean readsNoDivergedTopic;

    private boolean isFranzGo;
    private boolean isJava;
    private boolean isLibrdkafka;
    private boolean tracksEpochs;

    private Follower() {}

    static Follower of(KafkaCall call) {
        return call.connectionState(Follower.class, Follower::new);
    }

    /** Records the name in an ApiVersions request (KIP-511). */
    void onSoftware(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        isFranzGo = lower.equals("kgo");
        isJava = lower.equals("apache-kafka-java");
        isLibrdkafka = lower.contains("rdkafka") || lower.startsWith("confluent-kafka");
        tracksEpochs = !lower.isEmpty() && !lower.equals("sarama");
    }

    /** False for sarama, and for the libraries that give no name, such as kafka-go. Their leader epoch 0 is an unset field. */
    boolean tracksEpochs() {
        return tracksEpochs;
    }

    /**
     * Whether it is Apache Kafka's Java client. That keeps its connection to a node id even if the node gets another address. Its
     * admin client takes no addresses from the metadata of topics.
     */
    boolean isJava() {
        return isJava;
    }

    /** Whether it is librdkafka. That keeps a coordinator's old address for as long as the coordinator has the same node id. */
    boolean isLibrdkafka() {
        return isLibrdkafka;
    }

    /** Whether it is franz-go. That knows a topic only by the first id that it has seen for the name. */
    boolean isFranzGo() {
        return isFranzGo;
    }

    @Override
    public void close() {}
}
