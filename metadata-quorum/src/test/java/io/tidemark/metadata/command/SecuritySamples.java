// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.security.Acls;
import io.tidemark.security.ScramVerifiers;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclResourceType;
import io.tidemark.v1.QuotaChange;
import io.tidemark.v1.ScramMechanism;
import io.tidemark.v1.UserChange;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** One sample of each security command. */
final class SecuritySamples {
    private SecuritySamples() {}

    static void addTo(Map<String, ClusterCommand> commands) {
        UserChange user = UserChange.newBuilder()
                .setName("alice")
                .addSet(ScramVerifiers.fromSaltedPassword(
                        ScramMechanism.SCRAM_MECHANISM_SHA_256, new byte[32], new byte[] {1}, 4096))
                .addRemove(ScramMechanism.SCRAM_MECHANISM_SHA_512)
                .build();
        Acl acl = Acls.allow(
                "User:alice", AclOperation.ACL_OPERATION_READ, AclResourceType.ACL_RESOURCE_TYPE_TOPIC, "orders");
        QuotaChange quota = QuotaChange.newBuilder()
                .setUser("alice")
                .setProducerByteRate(1024)
                .setConsumerByteRate(0)
                .build();
        commands.put("alter-users", new SecurityCommands.AlterUsers(List.of(user)));
        commands.put(
                "alter-acls",
                new SecurityCommands.AlterAcls(
                        List.of(acl), List.of(acl.toBuilder().setHost("::1").build())));
        commands.put(
                "add-within-share",
                new AddWithinShare("alice", 1_000, new ClusterCommand.AddPartitions(new UUID(1, 2), 6, List.of()), 0));
        commands.put("alter-quotas", new SecurityCommands.AlterQuotas(List.of(quota)));
        commands.put(
                "alter-client-quotas",
                new SecurityCommands.AlterClientQuotas(List.of(quota.toBuilder()
                        .setClientId("etl")
                        .setRequestPercentage(12.5)
                        .build())));
    }
}
