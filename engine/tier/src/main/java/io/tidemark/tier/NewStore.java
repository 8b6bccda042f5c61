// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.StoreException;
import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.tier.TierException;
import io.tidemark.metadata.command.TierCommands;
import io.tidemark.metadata.control.TierObstacles;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Tiers;
import io.tidemark.v1.InitTierResponse;
import io.tidemark.v1.TierIdentity;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Makes a store without the cluster's marker the cluster's store. Every broker with that store then finds the new marker. */
final class NewStore {
    private NewStore() {}

    static InitTierResponse init(BrokerContext broker, ObjectStore objects, boolean validateOnly)
            throws TierException, InterruptedException {
        ClusterImage image = broker.metadata().image();
        String oldId = Tiers.id(image);
        InitTierResponse.Builder response = InitTierResponse.newBuilder().setTierId(oldId);
        if (oldId.isEmpty()) {
            throw new Commands.Refused("the cluster has no tier id yet, and its first store needs no command;"
                    + " see the broker's log, and 'tidemark features describe'");
        }
        String newId = UUID.randomUUID().toString();
        try {
            if (objects.find(MarkedStore.MARKERS + oldId).isPresent()) {
                return response.setUnchanged(true).build();
            }
            String problem = TierObstacles.toNewStore(image);
            if (problem != null) {
                throw new Commands.Refused(problem);
            }
            if (validateOnly) {
                return response.build();
            }
            // It stays after a failure, because the command may still take effect.
            objects.createIfAbsent(MarkedStore.MARKERS + newId, newId.getBytes(StandardCharsets.UTF_8));
        } catch (StoreException e) {
            throw MarkedStore.unavailable(e);
        }
        Commands.submit(
                broker,
                new TierCommands.Identify(TierIdentity.newBuilder()
                        .setTierId(newId)
                        .setReplacedTierId(oldId)
                        .build()));
        return response.setTierId(newId).build();
    }
}
