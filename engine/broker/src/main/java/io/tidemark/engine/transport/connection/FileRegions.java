// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultFileRegion;
import io.netty.channel.DefaultMessageSizeEstimator;
import io.netty.channel.FileRegion;
import io.netty.channel.MessageSizeEstimator;
import io.netty.util.concurrent.PromiseCombiner;
import io.tidemark.disk.Descriptors;
import io.tidemark.engine.log.FileBatches;
import io.tidemark.engine.log.MappedFile;
import io.tidemark.engine.log.PinnedBatches;
import io.tidemark.engine.request.LentResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the large batches of a {@link LentBuffer} from their files with {@code sendfile}. A batch whose file cannot be opened
 * goes from its mapping, like the small ones.
 *
 * <p>Each response opens its own descriptors, and only the connection's thread uses and closes them. Netty passes a descriptor's
 * number to the kernel without a lock, so one that another thread had closed could already belong to a different file.
 */
final class FileRegions extends ChannelOutboundHandlerAdapter {
    /** A permit for each file that the responses of this process may have open. */
    static final Semaphore PROCESS_DESCRIPTORS =
            new Semaphore(Descriptors.ofProcess().others() / 2);

    /** Each batch takes its own system call, because an envelope precedes it in the file. */
    private static final int BATCH_MIN_BYTES = 64 << 10;

    /** Fewer bytes are cheaper to copy than their file is to open. */
    private static final int FILE_MIN_BYTES = 128 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(FileRegions.class);
    private static final MessageSizeEstimator.Handle DEFAULT_SIZES = DefaultMessageSizeEstimator.DEFAULT.newHandle();

    private final Semaphore descriptors;

    private FileRegions(Semaphore descriptors) {
        this.descriptors = descriptors;
    }

    /** @param descriptors a permit for each file that may be open */
    static void install(Channel connection, Semaphore descriptors) {
        connection.config().setMessageSizeEstimator(() -> FileRegions::pendingBytes);
        connection.pipeline().addFirst(new FileRegions(descriptors));
    }

    /** Netty counts a region as empty, which would make a slow reader look like one that has stalled. */
    private static int pendingBytes(Object message) {
        return message instanceof FileRegion region ? (int) region.count() : DEFAULT_SIZES.size(message);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (!(message instanceof LentBuffer.Joined frame)) {
            Future<?> unused = ctx.write(message, promise);
            return;
        }
        List<FileChannel> files = new ArrayList<>();
        // The mappings outlast the descriptors, so that closing one never has to free a deleted file.
        ChannelPromise sent = ctx.newPromise().addListener(done -> {
            files.forEach(this::close);
            frame.release();
            if (done.isSuccess()) {
                promise.trySuccess();
            } else {
                promise.tryFailure(done.cause());
            }
        });
        PromiseCombiner writes = new PromiseCombiner(ctx.executor());
        try {
            IdentityHashMap<ByteBuffer, FileRegion> regions = open(frame.response(), files);
            if (regions.isEmpty()) {
                writes.add(ctx.write(frame.retain()));
            } else {
                for (int i = 0; i < frame.numComponents(); i++) {
                    FileRegion region = regions.get(frame.batchAt(i));
                    writes.add(ctx.write(region == null ? frame.component(i).retain() : region));
                }
            }
        } catch (RuntimeException | OutOfMemoryError failure) {
            // The peer would take the bytes of the next write for the missing ones.
            writes.add(ctx.newFailedFuture(failure));
            Future<?> unused = ctx.close();
        }
        writes.finish(sent);
    }

    /** Returns the regions by the identity of their batches, and adds the files that it opens to {@code files}. */
    private IdentityHashMap<ByteBuffer, FileRegion> open(LentResponse<?> response, List<FileChannel> files) {
        IdentityHashMap<ByteBuffer, FileRegion> regions = new IdentityHashMap<>();
        largeBatches(response).forEach((file, places) -> {
            long bytes = 0;
            for (FileBatches.Place place : places) {
                bytes += place.batch().remaining();
            }
            if (bytes < FILE_MIN_BYTES || !descriptors.tryAcquire()) {
                return;
            }
            FileChannel channel = null;
            try {
                channel = file.open();
                files.add(channel);
                for (FileBatches.Place place : places) {
                    regions.put(place.batch(), new Region(channel, place));
                }
            } catch (IOException failure) {
                LOG.debug("Failed to open {}; sending its batches from the mapping", file.path(), failure);
            } finally {
                if (channel == null) {
                    descriptors.release();
                }
            }
        });
        return regions;
    }

    /** Leaves out deleted files, because looking up a name that is gone may read the disk. */
    private static Map<MappedFile, List<FileBatches.Place>> largeBatches(LentResponse<?> response) {
        Map<MappedFile, List<FileBatches.Place>> byFile = new HashMap<>();
        for (PinnedBatches pinned : response.pinned()) {
            if (pinned instanceof FileBatches stored && !stored.isOrphaned()) {
                for (FileBatches.Place place : stored.places()) {
                    if (place.batch().remaining() >= BATCH_MIN_BYTES) {
                        byFile.computeIfAbsent(place.file(), file -> new ArrayList<>())
                                .add(place);
                    }
                }
            }
        }
        return byFile;
    }

    private void close(FileChannel file) {
        try {
            file.close();
        } catch (IOException failure) {
            LOG.debug("Failed to close a file that was only read", failure);
        } finally {
            descriptors.release();
        }
    }

    /** Netty's native transport uses {@code sendfile} only for this class, and fails the write if the file ends too early. */
    private static final class Region extends DefaultFileRegion {
        Region(FileChannel file, FileBatches.Place place) {
            super(file, place.position(), place.batch().remaining());
        }

        /** The response's other regions still need the file. */
        @Override
        protected void deallocate() {}
    }
}
