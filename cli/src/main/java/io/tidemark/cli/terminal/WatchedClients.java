// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.GroupConsumer;
import io.tidemark.client.consumer.ShareConsumer;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.diagnostics.SilentNodes;
import java.lang.reflect.Proxy;

/** Creates clients that report on standard error why they are waiting for the cluster. */
public final class WatchedClients implements Clients {
    /** Longer than a failover takes, and short for a person who waits. */
    private static final int PATIENCE_MS = 3_000;

    /** A diagnosis must not take as long as the call that it explains. */
    private static final String DIAGNOSIS_TIMEOUT_MS = "2000";

    private final Session session;
    private final int patienceMs;

    WatchedClients(Session session, int patienceMs) {
        this.session = session;
        this.patienceMs = patienceMs;
    }

    /** The same session with watched clients. */
    public static Session of(Session session) {
        return new Session(session.terminal(), new WatchedClients(session, PATIENCE_MS));
    }

    @Override
    public Admin admin(ClientConfig config) {
        return watch(Admin.class, session.clients().admin(config), config);
    }

    /** Not watched: writes wait in the background, so the command that counts them reports their stalls. */
    @Override
    public Producer producer(ClientConfig config) {
        return session.clients().producer(config);
    }

    @Override
    public Consumer consumer(ClientConfig config) {
        return watch(Consumer.class, session.clients().consumer(config), config);
    }

    @Override
    public GroupAdmin groups(ClientConfig config) {
        return watch(GroupAdmin.class, session.clients().groups(config), config);
    }

    @Override
    public GroupConsumer groupConsumer(ClientConfig config) {
        return watch(GroupConsumer.class, session.clients().groupConsumer(config), config);
    }

    @Override
    public ShareConsumer shareConsumer(ClientConfig config) {
        return watch(ShareConsumer.class, session.clients().shareConsumer(config), config);
    }

    private <C> C watch(Class<C> type, C client, ClientConfig config) {
        CallWatch watch = new CallWatch(client, session.terminal(), () -> diagnose(config), patienceMs);
        watch.start();
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, watch));
    }

    private String diagnose(ClientConfig config) {
        try (Admin admin = session.clients().admin(config.with("default.api.timeout.ms", DIAGNOSIS_TIMEOUT_MS))) {
            return SilentNodes.diagnose(admin);
        }
    }
}
