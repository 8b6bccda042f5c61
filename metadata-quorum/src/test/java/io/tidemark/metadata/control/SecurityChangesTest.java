// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.ScramMechanism.SCRAM_MECHANISM_SHA_256;
import static io.tidemark.v1.ScramMechanism.SCRAM_MECHANISM_SHA_512;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.MetadataCodec;
import io.tidemark.metadata.command.MetadataFormatException;
import io.tidemark.metadata.command.SecurityCommands;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.metadata.image.Tables;
import io.tidemark.security.Acls;
import io.tidemark.security.ScramVerifiers;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AclOperation;
import io.tidemark.v1.AclPatternType;
import io.tidemark.v1.AclResourceType;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.QuotaChange;
import io.tidemark.v1.ScramMechanism;
import io.tidemark.v1.ScramVerifier;
import io.tidemark.v1.UserChange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class SecurityChangesTest {
    private static final Acl ACL = Acls.allow(
            "User:alice", AclOperation.ACL_OPERATION_READ, AclResourceType.ACL_RESOURCE_TYPE_TOPIC, "orders");
    private static final ScramVerifier SHA_256 = verifier(SCRAM_MECHANISM_SHA_256);

    private final List<String> printed = new ArrayList<>();
    private ClusterImage image = new ClusterImage(
            0,
            "c",
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            TreePMap.empty(),
            0,
            FeatureLevel.LATEST,
            Tables.EMPTY);

    @Test
    void aUserExistsWhileItHasAVerifierWhichIsNeverPrinted() throws MetadataFormatException {
        apply(users(alice().addSet(verifier(SCRAM_MECHANISM_SHA_512))));
        apply(users(alice().addSet(SHA_256)));
        apply(users(alice().addRemove(SCRAM_MECHANISM_SHA_512)));
        ClusterImage reloaded = MetadataCodec.fromProto(MetadataCodec.toProto(image));
        assertThat(SecurityTables.verifier(reloaded, "alice", SCRAM_MECHANISM_SHA_256))
                .isEqualTo(SHA_256);
        assertThat(SecurityTables.verifier(reloaded, "alice", SCRAM_MECHANISM_SHA_512))
                .isNull();

        apply(users(alice().addRemove(SCRAM_MECHANISM_SHA_256)));
        assertThat(SecurityTables.user(image, "alice")).isNull();
        assertThat(printed.toString()).contains("AlterUsers").doesNotContain("pepper", "stored_key");
    }

    @Test
    void oneInvalidUserRejectsTheCommand() {
        for (UserChange.Builder invalid : List.of(
                alice(),
                alice().addSet(SHA_256).setName(""),
                alice().addSet(SHA_256).setName("ANONYMOUS"),
                alice().addSet(SHA_256).setName("a:b"),
                alice().addSet(SHA_256).setName("bob"),
                alice().addRemoveValue(9),
                alice().addSet(SHA_256).addRemove(SCRAM_MECHANISM_SHA_256),
                alice().addSet(SHA_256.toBuilder().setIterations(1_000_000)),
                alice().addSet(SHA_256.toBuilder().clearSalt()),
                alice().addSet(SHA_256.toBuilder().setMechanism(SCRAM_MECHANISM_SHA_512)))) {
            assertRejected(users(alice().setName("bob").addSet(SHA_256), invalid));
        }
    }

    @Test
    void oneInvalidAclRejectsTheCommand() {
        List<Acl.Builder> invalid = new ArrayList<>(List.of(
                ACL.toBuilder().setPrincipal("Node:1"),
                ACL.toBuilder().setResourceName("a\nb"),
                ACL.toBuilder().setOperationValue(40),
                ACL.toBuilder().setPatternType(AclPatternType.ACL_PATTERN_TYPE_MATCH),
                ACL.toBuilder().setResourceType(AclResourceType.ACL_RESOURCE_TYPE_CLUSTER)));
        Acl.getDescriptor()
                .getFields()
                .forEach(field -> invalid.add(ACL.toBuilder().clearField(field)));
        Stream.of("localhost", "10.0.0.0/8", "10.0.0.256", "010.0.0.1", "1::2::3", ":::", "1:2")
                .forEach(host -> invalid.add(ACL.toBuilder().setHost(host)));

        invalid.forEach(acl -> assertRejected(new SecurityCommands.AlterAcls(List.of(ACL, acl.build()), List.of())));
    }

    @Test
    void theTablesAreBoundedInRowsAndBytes() {
        assertRejected(new SecurityCommands.AlterQuotas(IntStream.rangeClosed(0, SecurityChanges.QUOTAS_MAX)
                .mapToObj(i -> QuotaChange.newBuilder()
                        .setUser("u" + i)
                        .setProducerByteRate(1)
                        .build())
                .toList()));
        assertRejected(new SecurityCommands.AlterAcls(
                IntStream.range(0, 3_000)
                        .mapToObj(i -> ACL.toBuilder()
                                .setResourceName(i + "€".repeat(250))
                                .build())
                        .toList(),
                List.of()));
    }

    @Test
    void eachRateFallsBackToTheDefault() {
        apply(quota(QuotaChange.newBuilder().setProducerByteRate(10).setConsumerByteRate(20)));
        apply(quota(QuotaChange.newBuilder().setUser("alice").setProducerByteRate(30)));
        assertThat(SecurityTables.producerByteRate(image, "alice")).isEqualTo(30);
        assertThat(SecurityTables.consumerByteRate(image, "alice")).isEqualTo(20);

        apply(quota(QuotaChange.newBuilder().setUser("alice").setProducerByteRate(0)));
        assertThat(image.rows(SecurityTables.QUOTAS).keySet()).containsExactly("");
        assertRejected(quota(QuotaChange.newBuilder().setConsumerByteRate(-1)));
    }

    @Test
    void theVerifierThatWasSetLastComesFirst() {
        ScramVerifier sha512 = verifier(SCRAM_MECHANISM_SHA_512);
        apply(users(alice().addSet(sha512).addSet(SHA_256)));
        assertThat(Objects.requireNonNull(SecurityTables.user(image, "alice")).getVerifiersList())
                .containsExactly(SHA_256, sha512);

        apply(users(alice().addSet(sha512)));
        assertThat(Objects.requireNonNull(SecurityTables.user(image, "alice")).getVerifiersList())
                .containsExactly(sha512, SHA_256);
    }

    /** Applies a command, and checks that a retry succeeds without a change. */
    private void apply(ClusterCommand command) {
        ClusterDelta delta = Objects.requireNonNull(decide(command).delta());
        image = ClusterImages.apply(image, delta);
        printed.add(command + " " + delta + " " + image);
        assertThat(decide(command)).matches(retry -> retry.answer().isOk() && retry.delta() == null);
    }

    private void assertRejected(ClusterCommand command) {
        Decision decision = decide(command);
        assertThat(decision.answer().error()).isEqualTo(ErrorCode.ERROR_CODE_INVALID_REQUEST);
        assertThat(decision.delta()).isNull();
    }

    private Decision decide(ClusterCommand command) {
        return ClusterController.decide(image, command, new CommandContext(image.index() + 1, 0, 0, 0));
    }

    private static ScramVerifier verifier(ScramMechanism mechanism) {
        return ScramVerifiers.fromSaltedPassword(
                mechanism, new byte[32], "pepper".getBytes(StandardCharsets.UTF_8), 4_096);
    }

    private static UserChange.Builder alice() {
        return UserChange.newBuilder().setName("alice");
    }

    private static ClusterCommand users(UserChange.Builder... changes) {
        return new SecurityCommands.AlterUsers(
                Stream.of(changes).map(UserChange.Builder::build).toList());
    }

    private static ClusterCommand quota(QuotaChange.Builder change) {
        return new SecurityCommands.AlterQuotas(List.of(change.build()));
    }
}
