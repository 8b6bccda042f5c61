// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.engine.runtime.PartitionDirectory;
import io.tidemark.kafka.api.KafkaApi;
import io.tidemark.kafka.api.KafkaCall;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Marks a connection that has asked a cut-off broker for directions, so that it is closed once it is idle. Java clients and
 * librdkafka send such requests over a connection that is already open, and would otherwise keep asking the same broker.
 */
final class Dismissal implements KafkaCall.ConnectionState {
    static KafkaApi around(KafkaApi api, PartitionDirectory directory) {
        if (api.key() != ApiKeys.METADATA && api.key() != ApiKeys.FIND_COORDINATOR) {
            return api;
        }
        return new KafkaApi(api.key(), api.minVersion(), api.maxVersion(), (call, request) -> {
            if (directory.isCutOff()) {
                call.connectionState(Dismissal.class, Dismissal::new);
            }
            return api.handler().handle(call, request);
        });
    }

    @Override
    public void close() {}
}
