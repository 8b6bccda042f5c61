// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.drill;

import com.google.protobuf.ByteString;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.v1.ChangeDrillRequest;
import io.tidemark.v1.DrillAction;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Holds the cluster's one drill, renewing it until it is closed. If this process dies, the controller finishes the drill. */
final class DrillClaim implements AutoCloseable {
    private static final long RENEW_SECONDS = 5;

    private final Admin admin;
    private final Terminal terminal;
    private final ChangeDrillRequest drill;
    private final String topic;
    private final ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor();

    DrillClaim(Admin admin, Terminal terminal, DrillTarget target, int outageMs) {
        this.admin = admin;
        this.terminal = terminal;
        byte[] id = new byte[16];
        new SecureRandom().nextBytes(id);
        drill = ChangeDrillRequest.newBuilder()
                .setDrillId(ByteString.copyFrom(id))
                // A node that does not know the rack field must refuse the drill, and not silence one broker.
                .setBrokerId(target.rack() == null ? target.id() : -1)
                .setRack(Objects.requireNonNullElse(target.rack(), ""))
                .setOutageMs(outageMs)
                .build();
        topic = step(DrillAction.DRILL_ACTION_PREPARE);
        Future<?> unused = renewals.scheduleWithFixedDelay(this::renew, RENEW_SECONDS, RENEW_SECONDS, TimeUnit.SECONDS);
    }

    String topic() {
        return topic;
    }

    void startOutage() {
        step(DrillAction.DRILL_ACTION_START);
    }

    private void renew() {
        try {
            step(DrillAction.DRILL_ACTION_RENEW);
        } catch (TidemarkException e) {
            if (!renewals.isShutdown()) {
                terminal.warn(String.valueOf(e.getMessage()));
            }
        }
    }

    private String step(DrillAction action) {
        return admin.changeDrill(drill.toBuilder().setAction(action).build());
    }

    @Override
    public void close() {
        renewals.shutdownNow();
        boolean interrupted = Thread.interrupted();
        try {
            step(DrillAction.DRILL_ACTION_FINISH);
        } catch (TidemarkException e) {
            terminal.warn(e.getMessage() + "; the controller will end the drill and delete " + topic);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
