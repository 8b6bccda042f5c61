// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import io.tidemark.mirror.copy.CopyLimits;
import io.tidemark.mirror.copy.CopyLoop;
import io.tidemark.mirror.copy.CopyStatus;
import io.tidemark.mirror.copy.LinkPlan;
import io.tidemark.mirror.runtime.BrokerPorts;
import io.tidemark.mirror.source.BatchSource;
import java.util.List;
import java.util.function.Supplier;

/** The production copy loop in one simulated broker process. */
public final class SimCopier {
    /** So small that fetches wait for memory and responses need several imports. */
    private static final CopyLimits LIMITS = new CopyLimits(16_384, 8_192, 512);

    private final SimBroker broker;
    private final CopyLoop loop;
    private long imageIndex = -1;

    public SimCopier(SimBroker broker, Supplier<BatchSource> link) {
        this.broker = broker;
        this.loop = new CopyLoop(
                new BrokerPorts(
                        broker.requests().imports(),
                        broker.requests().fetch(),
                        broker.metadata(),
                        source -> link.get(),
                        this::post,
                        Runnable::run),
                LIMITS,
                broker.machine().clock());
        tick();
    }

    public SimBroker broker() {
        return broker;
    }

    public List<CopyStatus> statuses() {
        return broker.isAlive() ? loop.statuses() : List.of();
    }

    private void tick() {
        broker.world().after(CopyLoop.TICK_MS * 1000, broker, World.TICK, () -> {
            step();
            tick();
        });
    }

    private void post(Runnable task) {
        broker.world().after(100 + broker.slowMicros(), broker, World.TASK, () -> {
            task.run();
            step();
        });
    }

    private void step() {
        if (broker.image().index() != imageIndex) {
            imageIndex = broker.image().index();
            loop.assign(LinkPlan.of(broker.image(), broker.node()));
        }
        loop.step();
        if (loop.bufferedBytes() < 0 || loop.bufferedBytes() > LIMITS.bufferBytes()) {
            broker.world().violated("the copier's memory is bounded", loop.bufferedBytes() + " bytes");
        }
    }
}
