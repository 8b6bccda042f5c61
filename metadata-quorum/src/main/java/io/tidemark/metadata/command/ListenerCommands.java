// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.v1.CommandRecord;
import io.tidemark.v1.CommandRecord.CommandCase;
import io.tidemark.v1.SetBrokerListeners;

/** The command and the table for the addresses of additional listeners. */
final class ListenerCommands {
    static final CommandFamily FAMILY = CommandFamily.of(new CommandType<>(
                    SetListeners.class,
                    Caller.BROKER,
                    FeatureLevel.KAFKA_PROTOCOL,
                    CommandCase.SET_BROKER_LISTENERS,
                    ListenerCommands::write,
                    entry -> read(entry.getSetBrokerListeners())))
            .withTables(BrokerListeners.TABLE);

    private ListenerCommands() {}

    private static void write(SetListeners command, CommandRecord.Builder entry) {
        entry.setSetBrokerListeners(SetBrokerListeners.newBuilder()
                .setBroker(FieldCodec.write(command.broker()))
                .addAllListeners(BrokerListeners.toWire(command.listeners())));
    }

    private static ClusterCommand read(SetBrokerListeners message) {
        return new SetListeners(
                FieldCodec.read(message.getBroker()), BrokerListeners.fromWire(message.getListenersList()));
    }
}
