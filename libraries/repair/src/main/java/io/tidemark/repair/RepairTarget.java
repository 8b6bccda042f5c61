// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.transfer.TransferPartition;
import io.tidemark.v1.Retraction;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** The cluster that is repaired. Its calls block, and it is not thread-safe. */
public final class RepairTarget implements AutoCloseable {
    final Admin admin;
    final RetractionClient retractions;
    final LogScanner scanner;
    final Operator operator;
    final Supplier<GroupAdmin> groups;
    private final ClientConfig config;

    /** Takes over the admin client, and closes each client that {@code groups} creates. */
    public RepairTarget(ClientConfig config, Admin admin, Supplier<GroupAdmin> groups, Operator operator) {
        this.config = config;
        this.admin = admin;
        this.groups = groups;
        this.operator = operator;
        this.retractions = new RetractionClient(config);
        this.scanner = new LogScanner(config, operator::progress);
    }

    /** All topics that the user can see. */
    public List<TopicDescription> topics() {
        return admin.describeTopics(List.of());
    }

    GroupPositions positions(Set<ByteString> topicIds, Consumer<String> warnings) {
        return GroupPositions.query(groups, topicIds, warnings);
    }

    /** They only inform the operator, so a failure gives none. */
    Map<TopicPartition, Long> logStarts(Set<TopicPartition> partitions) {
        try (var consumer = io.tidemark.client.consumer.Consumer.create(config)) {
            return consumer.beginningOffsets(partitions);
        } catch (TidemarkException unknown) {
            return Map.of();
        }
    }

    /** Reads the selected records. */
    Findings survey(Scope scope, Function<TransferPartition, List<Retraction>> existing, Set<ByteString> compacted) {
        List<String> warnings = new ArrayList<>();
        GroupPositions positions = positions(scope.topicIds(), warnings::add);
        Findings findings = new Survey(
                        admin, scanner, scope.partitions(), scope.selection(), existing, scope.allowsPartial())
                .run(positions, compacted);
        findings.warnings.addAll(warnings);
        return findings;
    }

    @Override
    public void close() {
        scanner.close();
        retractions.close();
        admin.close();
    }
}
