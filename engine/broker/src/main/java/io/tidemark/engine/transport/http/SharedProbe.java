// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.http;

import io.netty.channel.Channel;
import io.tidemark.engine.transport.pending.PendingConnections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Serves one probe. The requests that arrive during an evaluation share the next one, so no number of them fills a queue, and none
 * gets a result from before its arrival. Runs on the endpoint's one network thread.
 */
// A failed channel operation closes its channel, and nothing else remains to be done.
@SuppressWarnings("FutureReturnValueIgnored")
final class SharedProbe {
    private static final int WAITING_MAX = 256;

    private final String path;
    private final Supplier<Page> page;
    private final Executor worker;
    private final PendingConnections waiting = new PendingConnections(WAITING_MAX, () -> {});
    private final Map<Channel, HttpReply> next = new LinkedHashMap<>();
    private boolean running;

    SharedProbe(String path, Supplier<Page> page, Executor worker) {
        this.path = path;
        this.page = page;
        this.worker = worker;
    }

    void serve(Channel channel, HttpReply reply) {
        next.put(channel, reply);
        channel.closeFuture().addListener(closed -> next.remove(channel));
        waiting.add(channel);
        evaluate(channel.eventLoop());
    }

    private void evaluate(Executor networkThread) {
        if (running || next.isEmpty()) {
            return;
        }
        running = true;
        List<HttpReply> replies = List.copyOf(next.values());
        next.clear();
        CompletableFuture.supplyAsync(page, worker)
                .whenCompleteAsync(
                        (result, failure) -> {
                            running = false;
                            replies.forEach(
                                    reply -> reply.send(failure == null ? result : Page.error(500, path + " failed")));
                            evaluate(networkThread);
                        },
                        networkThread);
    }
}
