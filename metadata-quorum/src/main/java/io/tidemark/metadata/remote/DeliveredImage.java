// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.remote;

import io.tidemark.metadata.client.ImageListener;
import io.tidemark.metadata.command.MetadataCodec;
import io.tidemark.metadata.command.MetadataFormatException;
import io.tidemark.metadata.control.Migration;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.FeatureLevel;
import io.tidemark.metadata.recovery.RecoveryGaps;
import io.tidemark.v1.FollowMetadataResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's image and its listeners. Only the delivery thread changes it. Steps from different nodes
 * may overlap; whatever does not lead beyond the image is ignored. The image stays empty while the cluster is below {@link
 * FeatureLevel#OLDEST_SERVED}, so nothing else on the node meets such a level.
 */
final class DeliveredImage {
    private static final Logger LOG = LoggerFactory.getLogger(DeliveredImage.class);

    private final String clusterId;
    private final List<ImageListener> listeners = new ArrayList<>();
    private final CompletableFuture<ClusterImage> first = new CompletableFuture<>();
    private volatile ClusterImage image = ClusterImage.EMPTY;
    private volatile ClusterImage received = ClusterImage.EMPTY;
    private boolean superseded;

    DeliveredImage(String clusterId) {
        this.clusterId = clusterId;
    }

    ClusterImage image() {
        return image;
    }

    /** The latest image that has arrived, even if it is withheld. */
    ClusterImage received() {
        return received;
    }

    /** Completes with the first image, on the delivery thread unless it is there already. */
    CompletableFuture<ClusterImage> first() {
        return first;
    }

    void add(ImageListener listener) {
        listeners.add(listener);
        ClusterImage current = image;
        if (current.index() >= 0) {
            tell(listener, ClusterImage.EMPTY, current, ClusterImages.diff(ClusterImage.EMPTY, current));
        }
    }

    /** Applies a step; returns false when a step before it is missing or it cannot be read. */
    boolean apply(FollowMetadataResponse step) {
        try {
            switch (step.getStepCase()) {
                case IMAGE -> replace(MetadataCodec.fromProto(step.getImage()));
                case DELTA -> {
                    return advance(MetadataCodec.fromProto(step.getDelta()));
                }
                case STEP_NOT_SET -> {
                    return true;
                }
            }
            return true;
        } catch (MetadataFormatException e) {
            LOG.error("Failed to decode a metadata update", e);
            return false;
        }
    }

    private void replace(ClusterImage whole) {
        ClusterImage before = received;
        if (RecoveryGaps.separatesIndexes(before.index(), whole.index())) {
            // Topics unknown to the recovered quorum would look deleted, and their logs would be removed.
            if (!superseded) {
                LOG.error("The quorum was recovered while this node was running; restart the node");
            }
            superseded = true;
        } else if (whole.index() > image.index() && whole.featureLevel() >= image.featureLevel() && isOurs(whole)) {
            // A withheld image is no measure: it may come from an older voter that has missed the migration.
            moveTo(whole, ClusterImages.diff(image, whole));
        }
    }

    private boolean advance(ClusterDelta delta) {
        ClusterImage before = received;
        if (superseded || delta.toIndex() <= before.index()) {
            return true;
        }
        if (delta.fromIndex() > before.index()) {
            return false;
        }
        moveTo(ClusterImages.apply(before, delta), delta);
        return true;
    }

    private boolean isOurs(ClusterImage whole) {
        boolean ours = whole.clusterId().isEmpty() || whole.clusterId().equals(clusterId);
        if (!ours) {
            LOG.error("Ignoring the metadata of cluster {}: this is cluster {}", whole.clusterId(), clusterId);
        }
        return ours;
    }

    private void moveTo(ClusterImage after, ClusterDelta step) {
        ClusterImage previous = received;
        received = after;
        if (after.featureLevel() < FeatureLevel.OLDEST_SERVED) {
            if (Migration.isNeeded(after) && !Migration.isNeeded(previous)) {
                LOG.info("Waiting: {}", awaitedMigration(after));
            }
            return;
        }
        ClusterImage before = image;
        ClusterDelta delta = before.index() == previous.index() ? step : ClusterImages.diff(before, after);
        image = after;
        for (ImageListener listener : listeners) {
            tell(listener, before, after, delta);
        }
        first.complete(after);
    }

    static String awaitedMigration(ClusterImage old) {
        return "this node serves nothing until the cluster is migrated from feature level " + old.featureLevel()
                + "; if older nodes still run, " + FeatureLevel.HOW_TO_MIGRATE;
    }

    private static void tell(ImageListener listener, ClusterImage before, ClusterImage after, ClusterDelta delta) {
        try {
            listener.onImage(before, after, delta);
        } catch (RuntimeException e) {
            LOG.error("a listener failed on the metadata image {}", after.index(), e);
        }
    }
}
