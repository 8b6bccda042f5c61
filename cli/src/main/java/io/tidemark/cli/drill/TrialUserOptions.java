// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import static io.tidemark.v1.AclOperation.ACL_OPERATION_READ;
import static io.tidemark.v1.AclOperation.ACL_OPERATION_WRITE;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_GROUP;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_TOPIC;
import static io.tidemark.v1.AclResourceType.ACL_RESOURCE_TYPE_TRANSACTIONAL_ID;

import io.tidemark.cli.terminal.ClusterAccess;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.Acl;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The application user that a failover drill tries on the target, and what it must be allowed to do. */
final class TrialUserOptions {
    @Option(
            names = "--user-config-file",
            paramLabel = "FILE",
            description =
                    "Client settings with an application's credentials. The drill logs in with them on the target, writes and reads the scratch topic, and checks the user's permissions.")
    private @Nullable Path file;

    @Option(
            names = "--user-writes",
            paramLabel = "TOPIC",
            description = "A topic that this user must be allowed to write; may be repeated.")
    private List<String> writes = new ArrayList<>();

    @Option(
            names = "--user-reads",
            paramLabel = "TOPIC",
            description = "A topic that it must be allowed to read; may be repeated.")
    private List<String> reads = new ArrayList<>();

    @Option(
            names = "--user-group",
            paramLabel = "ID",
            description = "A group that it must be allowed to join; may be repeated.")
    private List<String> groups = new ArrayList<>();

    @Option(
            names = "--user-transactional-id",
            paramLabel = "ID",
            description = "A transactional id that it must be allowed to use; may be repeated.")
    private List<String> transactionalIds = new ArrayList<>();

    /** Null without a user. It has the target's addresses whatever the file says, and none of the operator's credentials. */
    @Nullable
    ClientConfig clientConfig(ClientConfig target) {
        if (file == null) {
            if (!required().isEmpty()) {
                throw CommandException.usage(
                        "checking a user's permissions needs its credentials; pass --user-config-file");
            }
            return null;
        }
        return ClusterAccess.ofUser(file, target).clientConfig(Map.of());
    }

    List<Acl> required() {
        return Stream.of(
                        writes.stream()
                                .map(name -> UserTrial.check(ACL_OPERATION_WRITE, ACL_RESOURCE_TYPE_TOPIC, name)),
                        reads.stream().map(name -> UserTrial.check(ACL_OPERATION_READ, ACL_RESOURCE_TYPE_TOPIC, name)),
                        groups.stream().map(name -> UserTrial.check(ACL_OPERATION_READ, ACL_RESOURCE_TYPE_GROUP, name)),
                        transactionalIds.stream()
                                .map(name ->
                                        UserTrial.check(ACL_OPERATION_WRITE, ACL_RESOURCE_TYPE_TRANSACTIONAL_ID, name)))
                .flatMap(checks -> checks)
                .toList();
    }
}
