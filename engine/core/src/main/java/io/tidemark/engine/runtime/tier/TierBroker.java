// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import io.tidemark.engine.log.LogConfig;
import io.tidemark.engine.log.RetentionPolicy;
import io.tidemark.metadata.image.TopicImage;
import java.util.concurrent.ThreadFactory;

/** What tiered storage needs of its broker. Thread-safe. */
public interface TierBroker {
    int brokerId();

    /** -1 before the registration. */
    long brokerEpoch();

    long monotonicMs();

    long wallMs();

    RetentionPolicy retention(TopicImage topic);

    LogConfig logConfig(TopicImage topic);

    ThreadFactory threads(String name);
}
