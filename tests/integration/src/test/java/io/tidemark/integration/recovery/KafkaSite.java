// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;

/** A running Apache Kafka. It is only ever the source of a link. */
record KafkaSite(String kafkaAddress) implements Site {
    @Override
    public String linkAddress() {
        return "kafka://" + kafkaAddress;
    }

    @Override
    public boolean isUp() {
        return true;
    }

    @Override
    public List<Listing> list(String prefix) {
        try (Wire wire = new Wire(kafkaAddress)) {
            return wire
                    .call(12, new MetadataRequestData().setTopics(null), new MetadataResponseData())
                    .topics()
                    .stream()
                    .filter(topic -> topic.name().startsWith(prefix))
                    .map(topic -> new Listing(
                            new UUID(
                                    topic.topicId().getMostSignificantBits(),
                                    topic.topicId().getLeastSignificantBits()),
                            topic.name(),
                            topic.partitions().size()))
                    .sorted(Comparator.comparing(Listing::name))
                    .toList();
        }
    }
}
