// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka;

import io.tidemark.mirror.source.BatchSource;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.source.SourceAddress;
import io.tidemark.mirror.source.SourceProvider;
import java.util.Map;

/** Opens {@code kafka://} sources. No Kafka class is loaded until one is opened. */
public final class KafkaSourceProvider implements SourceProvider {
    @Override
    public String scheme() {
        return "kafka";
    }

    @Override
    public MirrorSource open(SourceAddress address) {
        return delegate().open(address);
    }

    @Override
    public BatchSource openBatches(SourceAddress address, String clusterId) {
        return delegate().openBatches(address, clusterId);
    }

    @Override
    public Map<String, String> identify(SourceAddress address, String clusterId) {
        return delegate().identify(address, clusterId);
    }

    private static SourceProvider delegate() {
        return KafkaClasses.create("io.tidemark.kafka.source.KafkaSources", SourceProvider.class);
    }
}
