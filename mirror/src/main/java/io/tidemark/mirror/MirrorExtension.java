// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror;

import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.broker.BrokerExtension;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.mirror.runtime.Copiers;
import org.jspecify.annotations.Nullable;

/** Adds mirroring to a broker. It starts nothing until the cluster has a link. */
public final class MirrorExtension implements BrokerExtension {
    private @Nullable Copiers copiers;
    private boolean closed;

    @Override
    public void open(BrokerContext broker) {
        broker.metadata().addListener((before, after, delta) -> onImage(broker, after));
    }

    private synchronized void onImage(BrokerContext broker, ClusterImage image) {
        if (copiers == null && !closed && !image.rows(MirrorLinks.TABLE).isEmpty()) {
            copiers = new Copiers(broker);
        }
        if (copiers != null) {
            copiers.onImage(image);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (copiers != null) {
            copiers.close();
        }
    }
}
