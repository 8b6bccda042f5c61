// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.files;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The fsyncs in flight on one file. {@link FileChannel#close} waits for them, so on a busy disk a shard that closes an idle
 * log would look stalled. Thread-safe.
 */
final class RunningFsyncs {
    private final List<FileChannel> running = new ArrayList<>(0);
    private final List<FileChannel> unused = new ArrayList<>(0);
    private final Object turn = new Object();
    private @Nullable IOException failure;

    void force(FileChannel channel, boolean metadata) throws IOException {
        synchronized (this) {
            running.add(channel);
        }
        try {
            forceInTurn(channel, metadata);
        } finally {
            end(channel);
        }
    }

    /** The kernel reports a failed write to one fsync only. Any that overlaps or follows it would succeed, so those fail here. */
    private void forceInTurn(FileChannel channel, boolean metadata) throws IOException {
        synchronized (turn) {
            if (failure != null) {
                throw new IOException("an earlier fsync of the file failed: " + failure.getMessage(), failure);
            }
            try {
                channel.force(metadata);
            } catch (ClosedChannelException closed) {
                throw closed;
            } catch (IOException failed) {
                failure = failed;
                throw failed;
            }
        }
    }

    private synchronized void end(FileChannel channel) throws IOException {
        running.remove(channel);
        if (unused.remove(channel)) {
            closeWhenDone(channel);
        }
    }

    /** Closes the channel now, or leaves that to its last fsync. The caller must not use it again. */
    synchronized void closeWhenDone(FileChannel channel) throws IOException {
        if (running.contains(channel)) {
            unused.add(channel);
        } else {
            channel.close();
        }
    }

    /** Closes the channels that were left to their fsyncs, waiting for those. */
    void closeUnused() throws IOException {
        List<FileChannel> channels;
        synchronized (this) {
            channels = List.copyOf(unused);
        }
        for (FileChannel channel : channels) {
            channel.close();
        }
    }
}
