// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

import com.google.protobuf.ByteString;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.RetractionClient;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.TopicDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The cluster that is repaired. Its calls block, and it is not thread-safe. */
public final class RepairTarget implements AutoCloseable {
    final Admin admin;
    final RetractionClient retractions;
    final LogScanner scanner;
    final Operator operator;
    private final Supplier<GroupAdmin> groups;

    /** Takes over the admin client, and closes each client that {@code groups} creates. */
    public RepairTarget(ClientConfig config, Admin admin, Supplier<GroupAdmin> groups, Operator operator) {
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

    /** Reads the selected records. */
    Findings survey(Scope scope, boolean isRevert) {
        List<String> warnings = new ArrayList<>();
        GroupPositions positions = positions(scope.topicIds(), warnings::add);
        Findings findings = new Survey(
                        admin,
                        scanner,
                        scope.partitions(),
                        scope.selection(),
                        retractions.list(List.of()),
                        scope.allowsPartial())
                .run(positions, isRevert);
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
