// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.journal;

import io.tidemark.disk.DurableFiles;
import io.tidemark.engine.log.chronicle.files.JournalTicket;
import io.tidemark.engine.log.chronicle.files.LogIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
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
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path path;
    private final Logs logs;
    private final Queue<Tail> waiting = new ConcurrentLinkedQueue<>();
    private final Thread thread = daemon(this::run, "log-journal");
    private final Runnable wake = this::unpark;
    private final Checkpoints checkpoints;
    private final long id;
    private final Set<Long> skipped;
    private JournalHeader header;
    private long head;
    private long growsAtNanos = System.nanoTime();
    private boolean isStarted;
    /** Whether the file has this journal's id, and takes frames. */
    private volatile boolean isReady;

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

    private Journal(Path path, JournalHeader header, Logs logs) {
        this.path = path;
        this.logs = logs;
        this.header = header;
        this.id = header.id();
        this.skipped = Set.copyOf(header.skipped());
        this.head = header.checkpoint();
        this.checkpoints = new Checkpoints(logs::settle, wake);
    }

    /**
     * Replays the directory's journal, if it has one. A journal that is missing or has lost frames continues under a new id, by
     * which a log that had entries in it finds out. Its file and thread are created when a log first asks for them.
     *
     * @param directories those of the logs
     * @param limitBytes the most that the ring should take of the volume
     */
    public static Journal open(Path directory, Map<LogIdentity, Path> directories, long limitBytes, Logs logs)
            throws IOException {
        Path path = directory.resolve(FILE);
        long capacity = Long.highestOneBit(Math.max(CAPACITY_MIN, Math.min(CAPACITY_MAX, limitBytes)));
        JournalHeader header = new JournalHeader(newId(), capacity, 0, 0, List.of());
        if (Files.exists(path)) {
            try (RingFile file = new RingFile(path)) {
                JournalHeader found = file.readHeader();
                Replay replay = found == null ? null : new Replay(file, found, directories);
                long end = replay == null ? -1 : replay.run();
                if (found != null && replay != null && end >= 0) {
                    header = found.restarted(capacity, nextLap(end), replay.skipped());
                } else {
                    LOGGER.warn("{} is corrupt; after a power failure, its logs may lack their last records", path);
                }
                if (file.ringBytes() > 0 || end < 0) {
                    file.writeHeader(header);
                    file.shrink();
                }
            }
        }
        return new Journal(path, header, logs);
    }

    /** The start of the file for any capacity, and above a torn frame's position. */
    private static long nextLap(long position) {
        return (position / CAPACITY_MAX + 1) * CAPACITY_MAX;
    }

    /** Never 0. */
    private static long newId() {
        return RANDOM.nextLong() | 1;
    }

    static Thread daemon(Runnable work, String name) {
        Thread made = new Thread(work, name);
        made.setDaemon(true);
        return made;
    }

    /** Whether a log whose mark has this ticket may have had entries that were not replayed. */
    public boolean hasLost(JournalTicket ticket) {
        return !ticket.equals(JournalTicket.NONE) && (ticket.journalId() != id || skipped.contains(ticket.number()));
    }

    /** A ticket for a log's mark; null until the file exists, which this brings about, and after a failure. */
    public @Nullable JournalTicket newTicket() {
        if (isReady) {
            return new JournalTicket(id, newId());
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

    private void unpark() {
        LockSupport.unpark(thread);
    }

    private void declineAll() {
        for (Tail tail = waiting.poll(); tail != null; tail = waiting.poll()) {
            tail.onDeclined();
        }
    }

    /** A failed write is never repeated: the next fsync could succeed without it. The frames before it stay valid. */
    private void run() {
        List<Tail> copied = new ArrayList<>();
        try (RingFile file = new RingFile(path)) {
            ByteBuffer frame = ByteBuffer.allocateDirect(Frames.MAX_BYTES);
            file.writeHeader(header);
            DurableFiles.forceDirectory(
                    Objects.requireNonNull(path.toAbsolutePath().getParent()));
            isReady = true;
            while (!hasEnded) {
                if (waiting.isEmpty()) {
                    LockSupport.parkNanos(this, checkpoints.idleNanos());
                } else if (hasRoom(file, frame)) {
                    file.requireLinked();
                    commit(file, frame, copied);
                } else {
                    declineAll();
                }
                checkpoint(file);
            }
            if (!isAbandoned && checkpoints.finish()) {
                file.writeHeader(header.at(nextLap(head)).withRingBytes(0));
                file.shrink();
            }
        } catch (IOException | RuntimeException | OutOfMemoryError failed) {
            LOGGER.error("Failed to write {}; until a restart, each log fsyncs its own writes", path, failed);
            isReady = false;
            checkpoints.finish();
        } finally {
            isReady = false;
            hasEnded = true;
            copied.forEach(Tail::onDeclined);
            declineAll();
            checkpoints.stop();
        }
    }

    private void checkpoint(RingFile file) throws IOException {
        long finished = checkpoints.takeFinished();
        if (finished >= 0) {
            file.writeHeader(header.at(finished));
            header = header.at(finished);
        }
        checkpoints.startIfDue(head, head - header.checkpoint() >= header.capacity() / 4);
    }

    /** Whether the largest frame would overwrite none that a replay needs, and the file has its blocks. */
    private boolean hasRoom(RingFile file, ByteBuffer scratch) throws IOException {
        long capacity = header.capacity();
        if (head + Frames.MAX_BYTES - header.checkpoint() > capacity) {
            return false;
        }
        while (file.ringBytes() < Math.min(capacity, head % capacity + Frames.MAX_BYTES)) {
            if (System.nanoTime() - growsAtNanos < 0) {
                return false;
            }
            if (grow(file, scratch)) {
                header = header.withRingBytes(file.ringBytes());
                file.writeHeader(header);
            } else {
                growsAtNanos = System.nanoTime() + GROWTH_RETRY_NANOS;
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

    private void commit(RingFile file, ByteBuffer frame, List<Tail> copied) throws IOException {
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
