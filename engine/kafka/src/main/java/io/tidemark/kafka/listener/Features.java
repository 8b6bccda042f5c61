// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.kafka.api.Entries;
import io.tidemark.kafka.api.KafkaApi;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.FeatureUpdate.UpgradeType;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.message.UpdateFeaturesResponseData.UpdatableFeatureResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Kafka's features (KIP-584). They are fixed, so UpdateFeatures can only confirm them. */
final class Features {
    /** Later versions of UpdateFeatures have no result for each feature. */
    private static final int LAST_VERSION_WITH_RESULTS = 1;

    private static final List<Feature> ALL = List.of(
            // Tools derive Kafka's version from it. Level 25 is Kafka 4.0; later ones announce Streams groups.
            new Feature("metadata.version", 25),
            // The consumer protocol of KIP-848.
            new Feature("group.version", 1),
            new Feature("eligible.leader.replicas.version", 1),
            // Every commit and abort raises the producer's epoch (KIP-890). Clients that ignore this use version 1.
            new Feature("transaction.version", 2),
            // Share groups with dead-letter topics (KIP-1191).
            new Feature("share.version", 2));

    /** Clients keep the features with the highest epoch. */
    private static final int EPOCH = 2;

    private record Feature(String name, int level) {}

    private Features() {}

    static void describe(ApiVersionsResponseData response) {
        response.setFinalizedFeaturesEpoch(EPOCH);
        for (Feature feature : ALL) {
            short level = (short) feature.level;
            response.supportedFeatures()
                    .add(new SupportedFeatureKey()
                            .setName(feature.name)
                            .setMinVersion(level)
                            .setMaxVersion(level));
            response.finalizedFeatures()
                    .add(new FinalizedFeatureKey()
                            .setName(feature.name)
                            .setMinVersionLevel(level)
                            .setMaxVersionLevel(level));
        }
    }

    static KafkaApi updateApi(Authorizer authorizer) {
        return KafkaApi.of(ApiKeys.UPDATE_FEATURES, 0, 2, UpdateFeaturesRequestData.class, (call, request) -> {
            authorizer.require(call.context(), Permission.CLUSTER_ALTER, Authorizer.CLUSTER);
            return CompletableFuture.completedFuture(update(call.version(), request));
        });
    }

    /** Succeeds only if every feature already has its requested level. As in Kafka, one refusal fails the whole request. */
    static UpdateFeaturesResponseData update(int version, UpdateFeaturesRequestData request) {
        UpdateFeaturesResponseData response = new UpdateFeaturesResponseData().setErrorMessage(null);
        String problem = request.featureUpdates().stream()
                .map(Features::problem)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        if (problem != null) {
            return response.setErrorCode(Errors.INVALID_UPDATE_VERSION.code()).setErrorMessage(problem);
        }
        if (version <= LAST_VERSION_WITH_RESULTS) {
            request.featureUpdates().forEach(update -> response.results()
                    .add(new UpdatableFeatureResult()
                            .setFeature(update.feature())
                            .setErrorMessage(null)));
        }
        return response;
    }

    private static @Nullable String problem(FeatureUpdateKey update) {
        String name = Entries.boundedName(update.feature());
        Feature feature = ALL.stream()
                .filter(known -> known.name.equals(name))
                .findFirst()
                .orElse(null);
        if (UpgradeType.fromCode(update.upgradeType()) == UpgradeType.UNKNOWN) {
            return "cannot update " + name + ": the upgrade type " + update.upgradeType() + " is unknown";
        } else if (feature == null) {
            return "cannot update " + name + ": Tidemark has no such feature; describe the features for their names";
        } else if (update.maxVersionLevel() != feature.level) {
            return "cannot set " + name + " to " + update.maxVersionLevel() + ": Tidemark supports only level "
                    + feature.level + ", which is in force";
        }
        return null;
    }
}
