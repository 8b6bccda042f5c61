// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import static io.tidemark.v1.ScramMechanism.SCRAM_MECHANISM_SHA_256;
import static io.tidemark.v1.ScramMechanism.SCRAM_MECHANISM_SHA_512;

import io.tidemark.security.QuotaEntity;
import io.tidemark.security.ScramVerifiers;
import io.tidemark.security.SecurityNames;
import io.tidemark.v1.Quota;
import io.tidemark.v1.QuotaChange;
import io.tidemark.v1.ScramMechanism;
import io.tidemark.v1.ScramVerifier;
import io.tidemark.v1.UserChange;
import io.tidemark.v1.UserRecord;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** The changes that give a cluster another one's users and quotas. */
public final class AccessCopies {
    private static final List<ScramMechanism> MECHANISMS = List.of(SCRAM_MECHANISM_SHA_256, SCRAM_MECHANISM_SHA_512);

    private AccessCopies() {}

    /** Whether a cluster can store the user as it is. */
    public static boolean isValid(UserRecord user) {
        List<ScramVerifier> verifiers = user.getVerifiersList();
        return SecurityNames.passwordUserProblem(user.getName()) == null
                && !verifiers.isEmpty()
                && verifiers.stream().allMatch(verifier -> ScramVerifiers.problem(verifier) == null)
                && verifiers.stream()
                                .map(ScramVerifier::getMechanism)
                                .distinct()
                                .count()
                        == verifiers.size();
    }

    /** Whether a cluster can store the quota as it is. */
    public static boolean isValid(Quota quota) {
        return quota.getProducerByteRate() >= 0
                && quota.getConsumerByteRate() >= 0
                && quota.getRequestPercentage() >= 0
                && Double.isFinite(quota.getRequestPercentage())
                && !quota.equals(QuotaEntity.of(quota).newQuota().build())
                && (!quota.getAllUsers()
                        || (quota.hasClientId() && quota.getUser().isEmpty()))
                && Stream.of(quota.getUser(), quota.getClientId())
                        .allMatch(name -> name.isEmpty() || SecurityNames.problem("a name", name) == null);
    }

    /** Replaces all verifiers of a user. A record without any deletes the user. */
    public static UserChange replacement(UserRecord user) {
        List<ScramMechanism> kept = user.getVerifiersList().stream()
                .map(ScramVerifier::getMechanism)
                .toList();
        return UserChange.newBuilder()
                .setName(user.getName())
                .addAllSet(user.getVerifiersList())
                .addAllRemove(
                        MECHANISMS.stream().filter(each -> !kept.contains(each)).toList())
                .build();
    }

    /**
     * The changes to apply after the replacements. A login that sends the password itself is checked against the verifier that
     * was set last, and verifiers that are set together are stored in the order of their mechanisms.
     */
    public static List<UserChange> reorderings(Collection<UserRecord> users) {
        return users.stream()
                .filter(user ->
                        user.getVerifiersCount() > 1 && user.getVerifiers(0).getMechanism() != MECHANISMS.get(0))
                .map(user -> UserChange.newBuilder()
                        .setName(user.getName())
                        .addSet(user.getVerifiers(0))
                        .build())
                .toList();
    }

    /** Replaces all rates of a quota. One without any is removed. */
    public static QuotaChange replacement(Quota quota) {
        return QuotaEntity.of(quota)
                .newChange()
                .setProducerByteRate(quota.getProducerByteRate())
                .setConsumerByteRate(quota.getConsumerByteRate())
                .setRequestPercentage(quota.getRequestPercentage())
                .build();
    }
}
