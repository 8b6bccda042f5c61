// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A stream between two nodes. Messages arrive in order and at most once, and a lost message breaks the stream. A lost
 * message may still arrive much later, even at a later incarnation of its receiver. A loose stream also duplicates and
 * reorders messages.
 */
public final class SimConnection {
    private static final double LATE_CHANCE = 0.4;

    private final SimNetwork network;
    private final int client;
    private final int server;
    private final List<Runnable> brokenListeners = new ArrayList<>(2);
    private long lastToServerMicros;
    private long lastToClientMicros;
    private final boolean loose;
    private final boolean isUnanswered;
    private boolean open = true;
    private boolean breaking;

    public SimConnection(SimNetwork network, int client, int server) {
        this(network, client, server, false);
    }

    public SimConnection(SimNetwork network, int client, int server, boolean loose) {
        this.network = network;
        this.loose = loose;
        this.client = client;
        this.server = server;
        this.isUnanswered = network.isSevered(client, server);
        network.opened(this);
        if (isUnanswered || network.process(server) == null || network.isCut(client, server)) {
            breakAfter(network.prng().between(500, 300_000));
        }
    }

    public boolean isOpen() {
        return open;
    }

    boolean touches(int node) {
        return client == node || server == node;
    }

    /** Notifies a process when the stream breaks. */
    public void onBroken(SimProcess whom, Runnable listener) {
        brokenListeners.add(() -> network.world().after(0, whom, World.MESSAGE, listener));
    }

    public void toServer(Consumer<SimProcess> delivery) {
        if (isUnanswered) {
            return;
        }
        SimProcess target = network.process(server);
        if (!open || target == null || network.isListenerClosed(server) || network.loses(client, server)) {
            lose(server, delivery);
            return;
        }
        if (loose && network.isCommandLate()) {
            network.deliverAfter(network.prng().between(300_000, 8_000_000), server, delivery);
            breakAfter(network.prng().between(20_000, 500_000));
            return;
        }
        lastToServerMicros = deliver(target, () -> delivery.accept(target), lastToServerMicros);
    }

    /** Sends a message to the client incarnation that opened the stream. */
    public void toClient(SimProcess target, Runnable delivery) {
        if (!open || network.isListenerClosed(server) || network.loses(server, client)) {
            lose(client, unused -> {
                if (target.isAlive()) {
                    delivery.run();
                }
            });
            return;
        }
        lastToClientMicros = deliver(target, delivery, lastToClientMicros);
    }

    /** Delivers a duplicate of a response much later, possibly after its stream has closed. */
    void toClientAgain(SimProcess target, Runnable delivery) {
        network.deliverLate(client, unused -> {
            if (target.isAlive()) {
                delivery.run();
            }
        });
    }

    private long deliver(SimProcess target, Runnable delivery, long notBeforeMicros) {
        World world = network.world();
        long at = world.nowMicros() + network.delayMicros() + network.distanceMicros(client, server);
        if (!loose || !network.reorders()) {
            at = Math.max(at, notBeforeMicros);
        }
        world.after(at - world.nowMicros(), target, World.MESSAGE, delivery);
        if (loose && network.duplicates()) {
            world.reached("message arrives twice");
            world.after(at - world.nowMicros() + network.prng().between(0, 400_000), target, World.MESSAGE, delivery);
        }
        return at;
    }

    private void lose(int node, Consumer<SimProcess> delivery) {
        network.world().reached("message lost");
        if (!network.isListenerClosed(server) && network.prng().chance(LATE_CHANCE)) {
            network.deliverLate(node, process -> {
                if (!network.isSevered(client, server)) {
                    delivery.accept(process);
                }
            });
        }
        breakAfter(network.prng().between(100_000, 1_200_000));
    }

    public void close() {
        open = false;
        network.closed(this);
    }

    void breakAfter(long micros) {
        if (breaking || !open) {
            return;
        }
        breaking = true;
        network.world().after(micros, null, World.MESSAGE, () -> {
            if (open) {
                close();
                brokenListeners.forEach(Runnable::run);
            }
        });
    }
}
