// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.ClusterCommand.BrokerLife;
import io.tidemark.metadata.command.ClusterCommand.ElectLeaders;
import io.tidemark.metadata.command.ClusterCommand.ElectionKind;
import io.tidemark.metadata.command.ClusterCommand.FailedReplica;
import io.tidemark.metadata.command.ClusterCommand.ReassignPartitions;
import io.tidemark.metadata.command.ClusterCommand.RegisterBroker;
import io.tidemark.metadata.command.ClusterCommand.ReplicaChange;
import io.tidemark.metadata.command.ClusterCommand.ReportFailedReplicas;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.MetadataCodec;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.CommandRecord;
import io.tidemark.v1.ErrorCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CommandPartsTest {
    private static final List<PartitionKey> PARTITIONS = IntStream.range(0, 50_000)
            .mapToObj(number -> new PartitionKey(new UUID(1, 1), number))
            .toList();

    private final List<CommandRecord> sent = new ArrayList<>();

    @Test
    void partsKeepTheSenderAndEveryItemInOrder() throws Exception {
        BrokerLife sender = new BrokerLife(1, 7);
        List<FailedReplica> failed = PARTITIONS.stream()
                .map(key -> new FailedReplica(key, key.partition() % 5 - 1))
                .toList();

        assertThat(submit(new ReportFailedReplicas(sender, failed), Integer.MAX_VALUE)
                        .isOk())
                .isTrue();

        List<FailedReplica> received = new ArrayList<>();
        for (CommandRecord part : sent) {
            ReportFailedReplicas report = (ReportFailedReplicas) MetadataCodec.fromProto(part);
            assertThat(report.sender()).isEqualTo(sender);
            received.addAll(report.replicas());
        }
        assertThat(received).isEqualTo(failed);
    }

    @Test
    void aFailureAfterTheFirstPartMakesTheOutcomeUnknown() {
        ClusterCommand election = new ElectLeaders(ElectionKind.PREFERRED, PARTITIONS);

        assertThat(submit(election, 1).error()).isEqualTo(ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE);
        assertThat(sent).hasSize(2);
        assertThat(submit(election, 0).error()).isEqualTo(ErrorCode.ERROR_CODE_NOT_CONTROLLER);
    }

    @Test
    void oneOversizedItemRejectsTheWholeCommand() {
        ClusterCommand moves = new ReassignPartitions(List.of(
                new ReplicaChange(PARTITIONS.get(0), List.of(1)),
                new ReplicaChange(PARTITIONS.get(1), Collections.nCopies(120_000, Integer.MAX_VALUE))));

        assertThat(submit(moves, 2).error()).isEqualTo(ErrorCode.ERROR_CODE_INVALID_REQUEST);
        assertThat(sent).isEmpty();
    }

    @Test
    void aRegistrationWithTooManyUncleanLogsDisclaimsThemAll() {
        UUID id = new UUID(2, 2);

        submit(new RegisterBroker(1, id, new Endpoint("localhost", 1), "", id, 7, false, PARTITIONS, id, 7, 1, 0), 1);

        assertThat(sent).hasSize(1);
        assertThat(sent.get(0).getRegisterBroker().getPreviousBrokerEpoch()).isEqualTo(Long.MAX_VALUE);
    }

    private CommandAnswer submit(ClusterCommand command, int acceptedParts) {
        return CommandParts.submit(MetadataCodec.toProto(command, new CommandContext(-1, 0, 0, 0)), part -> {
                    assertThat(part.getSerializedSize()).isLessThanOrEqualTo(CommandParts.COMMAND_MAX_BYTES);
                    sent.add(part);
                    return CompletableFuture.completedFuture(
                            sent.size() <= acceptedParts
                                    ? CommandAnswer.ok(sent.size())
                                    : CommandAnswer.failed(ErrorCode.ERROR_CODE_NOT_CONTROLLER, "deposed", -1));
                })
                .join();
    }
}
