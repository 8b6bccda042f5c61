// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.RetentionPolicy;
import io.tidemark.engine.runtime.tier.TierBroker;
import io.tidemark.metadata.image.TopicImage;
import java.util.concurrent.ThreadFactory;

/** This broker, as its tiered storage sees it. */
record TieredBroker(BrokerIdentity identity, TopicSettings topics, Clock clock) implements TierBroker {
    @Override
    public int brokerId() {
        return identity.brokerId();
    }

    @Override
    public long brokerEpoch() {
        return identity.brokerEpoch();
    }

    @Override
    public long monotonicMs() {
        return clock.monotonicMs();
    }

    @Override
    public long wallMs() {
        return clock.wallMs();
    }

    @Override
    public RetentionPolicy retention(TopicImage topic) {
        return topics.retention(topic);
    }

    @Override
    public LogConfig logConfig(TopicImage topic) {
        return topics.logConfig(topic);
    }

    @Override
    public ThreadFactory threads(String name) {
        return new NamedThreads(name);
    }
}
