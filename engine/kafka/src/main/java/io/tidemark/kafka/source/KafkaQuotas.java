// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import io.tidemark.security.QuotaEntity;
import io.tidemark.v1.Quota;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/** Converts the quotas of a Kafka source. Those of IP addresses, and the controller mutation rate, have no counterpart. */
final class KafkaQuotas {
    private KafkaQuotas() {}

    static List<Quota> of(Map<ClientQuotaEntity, Map<String, Double>> quotas) {
        return quotas.entrySet().stream()
                .filter(quota -> !quota.getKey().entries().containsKey(ClientQuotaEntity.IP))
                .map(quota -> entity(quota.getKey().entries())
                        .newQuota()
                        .setProducerByteRate((long) Math.ceil(quota.getValue().getOrDefault("producer_byte_rate", 0.0)))
                        .setConsumerByteRate((long) Math.ceil(quota.getValue().getOrDefault("consumer_byte_rate", 0.0)))
                        .setRequestPercentage(quota.getValue().getOrDefault("request_percentage", 0.0))
                        .build())
                .toList();
    }

    static QuotaEntity entity(Map<String, String> names) {
        return new QuotaEntity(name(names, ClientQuotaEntity.USER), name(names, ClientQuotaEntity.CLIENT_ID));
    }

    /** Kafka's default entity has a null name. */
    private static @Nullable String name(Map<String, String> entity, String type) {
        return entity.containsKey(type) ? Objects.requireNonNullElse(entity.get(type), "") : null;
    }
}
