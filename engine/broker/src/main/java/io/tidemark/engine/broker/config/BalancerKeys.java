// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.Setting;
import io.tidemark.config.Settings;
import io.tidemark.config.ValueType;
import io.tidemark.metadata.control.balance.BalancerDuty;
import io.tidemark.v1.BalancerMode;
import io.tidemark.v1.BalancerSettings;
import java.util.Locale;

/** The node settings of the balancer. The active controller's values apply, unless the cluster overrides them. */
public final class BalancerKeys {
    private static final String SCOPE = " Read by voters; 'tidemark balancer set' overrides it.";

    private final Setting<String> mode;
    private final Setting<Long> lostAfterMs;
    private final Setting<Long> throttle;
    private final Setting<Long> diskMaxPercent;

    BalancerKeys(Settings all) {
        mode = all.define(
                "balancer.mode",
                "off",
                ValueType.oneOf("off", "repair", "balance"),
                "repair replaces the replicas of lost brokers; balance also evens out racks, disks and replica counts."
                        + SCOPE);
        lostAfterMs = all.define(
                "balancer.lost.after.ms",
                String.valueOf(BalancerDuty.DEFAULTS.getLostAfterMs()),
                ValueType.millis(1, Long.MAX_VALUE),
                "How long a broker is down before its replicas are replaced." + SCOPE);
        throttle = all.define(
                "balancer.throttle.bytes.per.second",
                String.valueOf(BalancerDuty.DEFAULTS.getThrottleBytesPerS()),
                ValueType.bytes(1, Long.MAX_VALUE),
                "How fast each broker copies the replicas that the balancer adds to it." + SCOPE);
        diskMaxPercent = all.define(
                "balancer.disk.max.percent",
                String.valueOf(BalancerDuty.DEFAULTS.getDiskMaxPercent()),
                ValueType.number(10, 100),
                "Disk use above which the mode balance moves replicas off a broker." + SCOPE);
    }

    public BalancerSettings read(NodeValues config) {
        return BalancerSettings.newBuilder()
                .setMode(
                        BalancerMode.valueOf("BALANCER_MODE_" + config.get(mode).toUpperCase(Locale.ROOT)))
                .setLostAfterMs(config.number(lostAfterMs))
                .setThrottleBytesPerS(config.number(throttle))
                .setDiskMaxPercent((int) config.number(diskMaxPercent))
                .build();
    }
}
