// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandContext;
import io.tidemark.metadata.command.SecurityCommands;
import io.tidemark.metadata.image.ClientQuotaRules;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.metadata.image.Tables;
import io.tidemark.security.QuotaEntity;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.Quota;
import io.tidemark.v1.QuotaChange;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class ClientQuotaRulesTest {
    private static final List<QuotaEntity> BY_PRECEDENCE = List.of(
            new QuotaEntity("alice", "etl"),
            new QuotaEntity("alice", ""),
            new QuotaEntity("alice", null),
            new QuotaEntity("", "etl"),
            new QuotaEntity("", ""),
            new QuotaEntity("", null),
            new QuotaEntity(null, "etl"),
            new QuotaEntity(null, ""));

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
    void theMostSpecificQuotaApplies() {
        BY_PRECEDENCE.forEach(entity -> alter(entity.newChange().setProducerByteRate(1)));
        for (QuotaEntity entity : BY_PRECEDENCE) {
            assertThat(find(Quota::getProducerByteRate)).isEqualTo(entity);
            alter(entity.newChange().setProducerByteRate(0));
        }
        assertThat(find(Quota::getProducerByteRate)).isNull();
        assertThat(image.rows(ClientQuotaRules.TABLE)).isEmpty();
    }

    @Test
    void eachRateHasItsOwnPrecedence() {
        alter(new QuotaEntity("alice", "etl").newChange().setRequestPercentage(1));
        alter(new QuotaEntity("bob", "etl").newChange().setConsumerByteRate(1));
        alter(new QuotaEntity(null, "etl").newChange().setConsumerByteRate(1));

        assertThat(find(Quota::getConsumerByteRate)).isEqualTo(new QuotaEntity(null, "etl"));
    }

    @Test
    void theReleasedCommandIgnoresTheFieldsThatAnOlderVoterIgnores() {
        QuotaChange.Builder change = new QuotaEntity("alice", "etl").newChange().setProducerByteRate(7);
        apply(new SecurityCommands.AlterQuotas(
                List.of(change.setRequestPercentage(1).build())));

        assertThat(image.rows(SecurityTables.QUOTAS).values())
                .containsExactly(Quota.newBuilder()
                        .setUser("alice")
                        .setProducerByteRate(7)
                        .build());
        assertThat(image.rows(ClientQuotaRules.TABLE)).isEmpty();
    }

    @Test
    void invalidChangesAreRefused() {
        assertThat(List.of(
                        QuotaChange.newBuilder().setAllUsers(true),
                        QuotaChange.newBuilder()
                                .setAllUsers(true)
                                .setClientId("c")
                                .setUser("u"),
                        QuotaChange.newBuilder().setClientId("a\nb"),
                        QuotaChange.newBuilder().setClientId("c".repeat(256)),
                        QuotaChange.newBuilder().setRequestPercentage(-1),
                        QuotaChange.newBuilder().setRequestPercentage(Double.NaN),
                        QuotaChange.newBuilder().setRequestPercentage(Double.POSITIVE_INFINITY)))
                .extracting(this::alter)
                .containsOnly(ErrorCode.ERROR_CODE_INVALID_REQUEST);
    }

    private @Nullable QuotaEntity find(ToLongFunction<Quota> rate) {
        Quota found = ClientQuotaRules.find(image, "alice", "etl", rate);
        return found == null ? null : QuotaEntity.of(found);
    }

    private ErrorCode alter(QuotaChange.Builder change) {
        return apply(new SecurityCommands.AlterClientQuotas(List.of(change.build())));
    }

    private ErrorCode apply(ClusterCommand command) {
        Decision decision = ClusterController.decide(image, command, new CommandContext(image.index() + 1, 0, 0, 0));
        if (decision.delta() != null) {
            image = ClusterImages.apply(image, decision.delta());
        }
        return decision.answer().error();
    }
}
