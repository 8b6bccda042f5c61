// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.api.KafkaIds;
import io.tidemark.kafka.listener.KafkaListener;
import java.util.UUID;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class KafkaClassesTest {
    @Test
    void theExpectedVersionIsTheOneOfTheBuild() {
        assertThat(KafkaClasses.isOnClassPath())
                .as("KafkaClasses.VERSION equals kafka.version of the POM")
                .isTrue();
    }

    @Test
    void theIsolatedLoaderSharesOnlyTheEntryPoints() throws Exception {
        try (IsolatedLoader loader = new IsolatedLoader(
                Uuid.class.getProtectionDomain().getCodeSource().getLocation(),
                getClass().getClassLoader())) {
            Class<?> kafkaType = loader.loadClass(KafkaIds.class.getName())
                    .getMethod("toKafka", UUID.class)
                    .getReturnType();
            assertThat(kafkaType.getClassLoader()).isSameAs(loader);
            assertThat(loader.loadClass(KafkaListener.class.getName()))
                    .isNotSameAs(KafkaListener.class)
                    .isAssignableTo(KafkaProtocol.class);
        }
    }
}
