// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.drill;

import io.tidemark.engine.runtime.BrokerIdentity;
import io.tidemark.engine.runtime.PartitionFetch;
import io.tidemark.engine.runtime.ReplicaFetchSender;
import io.tidemark.metadata.command.DrillCommands;
import io.tidemark.metadata.control.DrillRules;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.v1.DrillRecord;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a broker is silent for a leader-loss drill. The outage ends on the broker's own clock, so it needs neither the
 * command nor a controller to end. One thread drives it; any thread may call {@link #isSilent}.
 */
public final class BrokerOutage {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerOutage.class);

    private final BrokerIdentity identity;
    private final Consumer<Boolean> onChange;
    private @Nullable UUID drillId;
    private long checkedIndex = -1;
    private long endMs;
    private volatile boolean silent;

    /** Calls {@code onChange} with true when an outage starts and with false when it ends. */
    public BrokerOutage(BrokerIdentity identity, Consumer<Boolean> onChange) {
        this.identity = identity;
        this.onChange = onChange;
    }

    /** Whether the broker must not send heartbeats, serve clients or fetch from leaders. */
    public boolean isSilent() {
        return silent;
    }

    /** Starts or ends the outage. The time is monotonic. */
    public void onTick(ClusterImage image, long nowMs) {
        if (nowMs >= endMs) {
            end("its time is over");
        }
        if (image.index() == checkedIndex) {
            return;
        }
        checkedIndex = image.index();
        DrillRecord drill = DrillCommands.current(image);
        if (drill == null
                || !drill.getStarted()
                || !Objects.equals(DrillCommands.failing(drill).get(identity.brokerId()), identity.brokerEpoch())) {
            end("the drill was finished");
            return;
        }
        UUID previous = drillId;
        drillId = DrillCommands.TABLE.keyOf(drill);
        String blocker = DrillRules.blocker(image, DrillCommands.failing(drill).keySet());
        if (blocker != null) {
            end(blocker);
        } else if (!drillId.equals(previous)) {
            LOG.warn("Broker {} is silent for {} ms for a leader-loss drill", identity.brokerId(), drill.getOutageMs());
            endMs = nowMs + drill.getOutageMs();
            silent = true;
            onChange.accept(true);
        }
    }

    /** Ends the outage, if there is one. The same drill does not start another. */
    public void end(String reason) {
        if (silent) {
            LOG.info("Broker {} ends the outage of a leader-loss drill: {}", identity.brokerId(), reason);
            silent = false;
            onChange.accept(false);
        }
    }

    /** Wraps the follower's transport so that fetches fail during an outage. The follower retries them with back-off. */
    public ReplicaFetchSender guard(ReplicaFetchSender sender) {
        return (leader, endpoint, listener) -> {
            ReplicaFetchSender.Stream stream = silent ? null : sender.open(leader, endpoint, listener);
            return new ReplicaFetchSender.Stream() {

                @Override
                public void send(List<PartitionFetch> fetches, int waits) {
                    if (stream != null && !silent) {
                        stream.send(fetches, waits);
                    } else {
                        listener.onBroken("a leader-loss drill is running");
                        close();
                    }
                }

                @Override
                public void close() {
                    if (stream != null) {
                        stream.close();
                    }
                }
            };
        };
    }
}
