// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.journal;

import io.tidemark.disk.DurableFiles;
import io.tidemark.engine.log.chronicle.files.JournalTicket;
import io.tidemark.engine.log.chronicle.files.LogIdentity;
import io.tidemark.engine.log.chronicle.files.StoreHost;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the short tails of many logs durable with one fsync. It copies bytes that the segments already have into a ring, and
 * fsyncs the segments later. Whenever it cannot take a tail, that log fsyncs its own segment. Thread-safe.
 */
public final class Journal {
    /** The name of the file, beside the logs' directories. */
    public static final String FILE = "journal";

    /** A longer tail is cheaper to fsync than to write twice. */
    public static final int TAIL_MAX_BYTES = 64 << 10;

    private static final Logger LOGGER = LoggerFactory.getLogger(Journal.class);
    private static final long CAPACITY_MIN = 8L * Frames.MAX_BYTES;
    private static final long CAPACITY_MAX = 128L << 20;
    private static final long GROWTH_RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Path path;
    private final Logs logs;
    private final Queue<Tail> waiting = new ConcurrentLinkedQueue<>();
    /** The tails in the frame that is being written. */
    private final List<Tail> copied = new ArrayList<>();

    private final StoreHost host;
    private final StoreHost.Loop thread;
    private final Runnable wake;
    private final Checkpoints checkpoints;
    private final long id;
    private final Set<Long> skipped;
    private JournalHeader header;
    private long head;
    private long growsAtNanos;
    private @Nullable Output output;
    private boolean isStarted;
    /** Whether the file has this journal's id, and takes frames. */
    private volatile boolean isReady;

    private final Wipes wipes;
    private boolean isWiping;
    private volatile boolean isRingFull;
    private volatile boolean hasEnded;
    private volatile boolean isAbandoned;

    /** What the journal needs of its store. */
    public interface Logs {
        /** Fsyncs a log. Returns false if the log still needs its entries. */
        boolean settle(LogIdentity log);

        /** Whether the volume has space to spare. */
        boolean mayGrow();
    }

    /** A log's request. The journal's thread calls it, and ends it with exactly one of the last two methods. */
    public interface Tail {
        /** Reads the bytes that are not durable into the buffer; null if the log must fsync them itself. */
        @Nullable
        JournalEntry copyTo(ByteBuffer room);

        /** The copy is on disk. */
        void onDurable();

        /** The log must fsync its segments. */
        void onDeclined();
    }

    /** What the first step allocates. */
    private record Output(ByteBuffer frame, RingFile file) {}

    private Journal(Path path, JournalHeader header, Logs logs, StoreHost host) {
        this.host = host;
        this.thread = host.loop("log-journal", this::step);
        this.wake = thread::wake;
        this.growsAtNanos = host.nanoTime();
        this.path = path;
        this.logs = logs;
        this.header = header;
        this.id = header.id();
        this.skipped = Set.copyOf(header.skipped());
        this.head = header.checkpoint();
        this.wipes = new Wipes(head);
        this.checkpoints = new Checkpoints(logs::settle, wake, host);
    }

    /**
     * Replays the directory's journal, if it has one. A journal that is missing or has lost frames continues under a new id, by
     * which a log that had entries in it finds out. Its file and thread are created when a log first asks for them.
     *
     * @param directories those of the logs
     * @param limitBytes the most that the ring should take of the volume
     */
    public static Journal open(
            Path directory, Map<LogIdentity, Path> directories, long limitBytes, Logs logs, StoreHost host)
            throws IOException {
        Path path = directory.resolve(FILE);
        long capacity = Long.highestOneBit(Math.max(CAPACITY_MIN, Math.min(CAPACITY_MAX, limitBytes)));
        JournalHeader header = new JournalHeader(newId(host), capacity, 0, 0, List.of());
        if (Files.exists(path)) {
            try (RingFile file = RingFile.forReplay(path)) {
                JournalHeader replayed = replay(file, directories, capacity);
                if (replayed == null) {
                    LOGGER.warn("{} is corrupt; after a power failure, its logs may lack their last records", path);
                } else {
                    header = replayed;
                }
                if (replayed == null || file.ringBytes() > 0) {
                    file.writeHeader(header);
                    file.shrink();
                }
            }
        }
        return new Journal(path, header, logs, host);
    }

    /** Returns the header with which the journal continues; null if it may have lost frames. */
    private static @Nullable JournalHeader replay(RingFile file, Map<LogIdentity, Path> directories, long capacity)
            throws IOException {
        JournalHeader found = file.readHeader();
        if (found == null) {
            return null;
        }
        Replay replay = new Replay(file, found, directories);
        long end = replay.run();
        return end < 0 ? null : found.restarted(capacity, nextLap(end), replay.skipped());
    }

    /** The start of the file for any capacity, and above a torn frame's position. */
    private static long nextLap(long position) {
        return (position / CAPACITY_MAX + 1) * CAPACITY_MAX;
    }

    /** Never 0. */
    private static long newId(StoreHost host) {
        return host.randomLong() | 1;
    }

    /** Whether a log whose mark has this ticket may have had entries that were not replayed. */
    public boolean hasLost(JournalTicket ticket) {
        return !ticket.equals(JournalTicket.NONE) && (ticket.journalId() != id || skipped.contains(ticket.number()));
    }

    /** Whether it has failed or been closed, and so takes no more tails. */
    public boolean hasEnded() {
        return hasEnded;
    }

    /** Whether it has ended, or declines every tail until a checkpoint succeeds. */
    public boolean isBypassed() {
        return hasEnded || isRingFull;
    }

    /** A ticket for a log's mark; null until the file exists, which this brings about, and after a failure. */
    public @Nullable JournalTicket newTicket() {
        if (isReady) {
            return new JournalTicket(id, newId(host));
        }
        synchronized (this) {
            if (!isStarted && !hasEnded) {
                isStarted = true;
                thread.start();
            }
        }
        return null;
    }

    /** Queues a tail, and returns what starts the write. A caller with many tails runs it once, after the last. */
    public Runnable submit(Tail tail) {
        waiting.add(tail);
        if (hasEnded) {
            declineAll();
        }
        return wake;
    }

    /** Overwrites the frames so far. The result tells when that is done, which is never after a failure. */
    public synchronized BooleanSupplier wipe() {
        // A start empties the ring.
        BooleanSupplier isDone = isStarted ? wipes.request() : () -> true;
        wake.run();
        return isDone;
    }

    private void declineAll() {
        for (Tail tail = waiting.poll(); tail != null; tail = waiting.poll()) {
            tail.onDeclined();
        }
    }

    /** A failed write is never repeated: the next fsync could succeed without it. The frames before it stay valid. */
    private long step() {
        boolean continues = false;
        try {
            continues = advance(output == null ? begin() : output);
        } catch (IOException | RuntimeException | OutOfMemoryError failed) {
            LOGGER.error("Failed to write {}; until a restart, each log fsyncs its own writes", path, failed);
            refuseTails();
            checkpoints.finish();
        } finally {
            if (!continues) {
                end();
            }
        }
        if (!continues) {
            return StoreHost.Loop.END;
        }
        return waiting.isEmpty() && !hasEnded && !isWiping ? checkpoints.idleNanos() : 0;
    }

    private Output begin() throws IOException {
        Output opened = new Output(Frames.allocate(Frames.MAX_BYTES), RingFile.forWriting(path));
        output = opened;
        opened.file().writeHeader(header);
        DurableFiles.forceDirectory(Objects.requireNonNull(path.toAbsolutePath().getParent()));
        isReady = true;
        return opened;
    }

    /** Writes at most one frame. Returns false once the journal is closed. */
    private boolean advance(Output to) throws IOException {
        RingFile file = to.file();
        if (hasEnded) {
            if (!isAbandoned && checkpoints.finish()) {
                file.writeHeader(header.at(nextLap(head)).withRingBytes(0));
                file.shrink();
            }
            return false;
        }
        if (!waiting.isEmpty()) {
            if (hasRoom(file, to.frame())) {
                file.requireLinked();
                commit(file, to.frame());
            } else {
                declineAll();
            }
        }
        // A wipe that begins here gets its checkpoint below, and continues in the step after that has ended.
        isWiping = wipes.step(file, header, head, to.frame());
        isWiping |= checkpoint(file);
        isRingFull = isFull();
        return true;
    }

    private void refuseTails() {
        isReady = false;
        hasEnded = true;
        copied.forEach(Tail::onDeclined);
        copied.clear();
        declineAll();
    }

    private void end() {
        refuseTails();
        checkpoints.stop();
        Output opened = output;
        output = null;
        try {
            if (opened != null) {
                opened.file().close();
            }
        } catch (IOException failed) {
            LOGGER.warn("Failed to close {}", path, failed);
        }
    }

    /** Returns whether one has ended. */
    private boolean checkpoint(RingFile file) throws IOException {
        long finished = checkpoints.takeFinished();
        if (finished >= 0) {
            file.writeHeader(header.at(finished));
            header = header.at(finished);
        }
        checkpoints.startIfDue(
                head, head - header.checkpoint() >= header.capacity() / 4 || wipes.awaitsCheckpoint(header));
        return finished >= 0;
    }

    /** Whether the largest frame would overwrite one that a replay needs. */
    private boolean isFull() {
        return head + Frames.MAX_BYTES - header.checkpoint() > header.capacity();
    }

    /** Whether the ring can take the largest frame, and the file has its blocks. */
    private boolean hasRoom(RingFile file, ByteBuffer scratch) throws IOException {
        long capacity = header.capacity();
        if (isFull()) {
            return false;
        }
        while (file.ringBytes() < Math.min(capacity, head % capacity + Frames.MAX_BYTES)) {
            if (host.nanoTime() - growsAtNanos < 0) {
                return false;
            }
            if (grow(file, scratch)) {
                header = header.withRingBytes(file.ringBytes());
                file.writeHeader(header);
            } else {
                growsAtNanos = host.nanoTime() + GROWTH_RETRY_NANOS;
            }
        }
        return true;
    }

    private boolean grow(RingFile file, ByteBuffer scratch) {
        if (!logs.mayGrow()) {
            return false;
        }
        try {
            file.grow(scratch);
            return true;
        } catch (IOException full) {
            LOGGER.debug("Failed to extend {}", path, full);
            return false;
        }
    }

    private void commit(RingFile file, ByteBuffer frame) throws IOException {
        frame.clear().position(Frames.HEAD_BYTES);
        while (frame.remaining() >= JournalEntry.HEAD_BYTES + TAIL_MAX_BYTES) {
            Tail tail = waiting.poll();
            if (tail == null) {
                break;
            }
            copied.add(tail);
            JournalEntry entry = tail.copyTo(frame.slice(frame.position() + JournalEntry.HEAD_BYTES, TAIL_MAX_BYTES));
            if (entry == null) {
                copied.remove(copied.size() - 1).onDeclined();
            } else {
                entry.putHead(frame);
                checkpoints.add(entry.log());
            }
        }
        if (!copied.isEmpty()) {
            Frames.seal(frame, id, head);
            file.write(frame, head, header.capacity());
            head += frame.limit();
            copied.forEach(Tail::onDurable);
            copied.clear();
        }
    }

    /**
     * Call it once the logs are closed. The file then keeps its frames only if a log could not be fsynced.
     *
     * @param abandons whether to leave the file as the end of the process would
     */
    public void close(boolean abandons) throws InterruptedException {
        isAbandoned = abandons;
        synchronized (this) {
            hasEnded = true;
        }
        wake.run();
        thread.join(TimeUnit.SECONDS.toMillis(30));
    }
}
