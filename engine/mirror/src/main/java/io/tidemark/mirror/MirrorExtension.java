// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror;

import static io.tidemark.v1.TopicState.TOPIC_STATE_PROMOTING;

import io.grpc.BindableService;
import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.broker.BrokerExtension;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.mirror.control.MirrorControl;
import io.tidemark.mirror.control.MirrorService;
import io.tidemark.mirror.copy.CopyStatus;
import io.tidemark.mirror.runtime.Copiers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Adds mirroring to a broker. It starts nothing until the cluster has a link or a client asks for one. */
public final class MirrorExtension implements BrokerExtension {
    private volatile @Nullable Copiers copiers;
    private @Nullable MirrorControl control;
    private List<BindableService> services = List.of();
    private boolean closed;

    @Override
    public void open(BrokerContext broker) {
        services = List.of(new MirrorService(broker.admin().authorizer(), () -> control(broker)));
        broker.metadata().addListener((before, after, delta) -> onImage(broker, after, delta));
    }

    @Override
    public List<BindableService> services() {
        return services;
    }

    private synchronized void onImage(BrokerContext broker, ClusterImage image, ClusterDelta delta) {
        if (closed) {
            return;
        }
        if (copiers == null && isInUse(image, delta)) {
            copiers = new Copiers(broker);
        }
        if (copiers != null) {
            copiers.onImage(image);
            control(broker).onImage(image);
        }
    }

    /** A promotion continues if its link is deleted. */
    private static boolean isInUse(ClusterImage image, ClusterDelta delta) {
        return !image.rows(MirrorLinks.TABLE).isEmpty()
                || delta.newTopics().stream()
                        .anyMatch(topic -> topic.state() == TOPIC_STATE_PROMOTING
                                && topic.status().getOriginsCount() > 0);
    }

    private synchronized MirrorControl control(BrokerContext broker) {
        if (control == null) {
            control = new MirrorControl(broker, this::statuses);
            if (closed) {
                control.close();
            }
        }
        return control;
    }

    private CompletableFuture<List<CopyStatus>> statuses() {
        Copiers running = copiers;
        return running == null ? CompletableFuture.completedFuture(List.of()) : running.statuses();
    }

    @Override
    public void close() {
        MirrorControl running;
        synchronized (this) {
            closed = true;
            running = control;
        }
        if (running != null) {
            running.close();
        }
        if (copiers != null) {
            copiers.close();
        }
    }
}
