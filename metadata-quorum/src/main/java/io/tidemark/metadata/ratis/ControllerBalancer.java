// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.control.balance.BalancerDuty;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.v1.BalancerSettings;
import io.tidemark.v1.DiskReport;
import io.tidemark.v1.ErrorCode;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives each term its {@link BalancerDuty}, once the node's settings are known. Controller thread only. */
final class ControllerBalancer {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerBalancer.class);

    private @Nullable BalancerSettings defaults;
    private @Nullable BalancerDuty duty;

    void configure(BalancerSettings settings, ClusterImage image, long nowMs) {
        defaults = settings;
        onActive(image, nowMs);
    }

    void onActive(ClusterImage image, long nowMs) {
        duty = defaults == null ? null : new BalancerDuty(defaults, image, nowMs);
    }

    ErrorCode onDiskReport(ClusterImage image, DiskReport report) {
        return duty == null ? ErrorCode.ERROR_CODE_NOT_CONTROLLER : duty.onDiskReport(image, report);
    }

    /** A failure would end each controller in turn, and the cluster works without a balancer. */
    Optional<ClusterCommand> due(ClusterImage image, long nowMs) {
        try {
            return duty == null ? Optional.empty() : duty.due(image, nowMs);
        } catch (RuntimeException failure) {
            LOG.error("The balancer failed, and stays off until the controller changes", failure);
            duty = null;
            return Optional.empty();
        }
    }
}
