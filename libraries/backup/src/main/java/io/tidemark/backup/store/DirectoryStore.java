// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.store;

import io.tidemark.backup.store.StoreException.Kind;
import io.tidemark.disk.DurableFiles;
import io.tidemark.disk.PrivatePaths;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Stores each object as a file. An object is written to a temporary file, fsynced and published by a hard link, which
 * unlike a rename fails if the name exists.
 */
public final class DirectoryStore implements ObjectStore {
    private static final Duration ABANDONED_AFTER = Duration.ofHours(1);
    private static final String UID = "unix:uid";

    // The JDK copies a heap buffer through a direct buffer of the same size, which each thread then keeps.
    private static final int TRANSFER_BYTES = 256 << 10;

    // Covers directory blocks, and the space that concurrent failed writes have released.
    private static final long FULL_MARGIN_BYTES = 64 << 20;

    private final Path root;
    private final Path temporaries;
    private final AtomicBoolean swept = new AtomicBoolean();

    /** The directory and its parents are created by the first write. */
    public DirectoryStore(Path root) {
        this.root = root.toAbsolutePath();
        this.temporaries = this.root.resolve(".tmp");
    }

    @Override
    public String location() {
        return root.normalize().toString();
    }

    @Override
    public String resolvedLocation() {
        try {
            return root.toFile().getCanonicalPath();
        } catch (IOException e) {
            throw failure("resolve", root, 0, e);
        }
    }

    @Override
    public boolean createIfAbsent(String key, byte[] content) {
        return store(key, content, false);
    }

    @Override
    public void replace(String key, byte[] content) {
        store(key, content, true);
    }

    private boolean store(String key, byte[] content, boolean replaces) {
        ObjectKeys.checkCreate(key, content);
        Boolean stored = null;
        while (stored == null) {
            stored = tryStore(key, content, replaces);
        }
        return stored;
    }

    /** Null if {@link #deleteUnfinished} has taken the temporary file. */
    private @Nullable Boolean tryStore(String key, byte[] content, boolean replaces) {
        Path file = root.resolve(key);
        Path temporary = temporaries.resolve(UUID.randomUUID().toString());
        try {
            createDirectory(root, false);
            boolean isShared = restrict(key);
            createDirectory(temporaries, isShared);
            createDirectory(parent(file), isShared);
            if (!swept.getAndSet(true)) {
                deleteTemporaries(System.currentTimeMillis() - ABANDONED_AFTER.toMillis());
            }
            try {
                write(temporary, content, isShared);
                if (replaces) {
                    Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
                }
                boolean stored = replaces || publish(temporary, file);
                DurableFiles.forceDirectory(parent(file));
                return stored;
            } catch (NoSuchFileException e) {
                if (Files.notExists(temporary) && Files.isDirectory(temporaries) && Files.isDirectory(parent(file))) {
                    return null;
                }
                throw e;
            } finally {
                Files.deleteIfExists(temporary);
            }
        } catch (NoSuchFileException e) {
            throw StoreException.cannot("write " + file, Kind.UNAVAILABLE, e.getFile() + " is missing", e);
        } catch (IOException e) {
            throw failure("write", file, content.length + FULL_MARGIN_BYTES, e);
        }
    }

    @Override
    public byte[] get(String key) {
        ObjectKeys.check(key);
        Path file = root.resolve(key);
        try (FileChannel channel = FileChannel.open(file)) {
            long size = channel.size();
            if (size > BYTES_MAX) {
                throw StoreException.cannot(
                        "read " + file, Kind.OUT_OF_RANGE, "it exceeds " + BYTES_MAX + " bytes", null);
            }
            return read(channel, 0, (int) size);
        } catch (IOException e) {
            throw failure("read", file, 0, e);
        }
    }

    @Override
    public byte[] get(String key, long offset, int length) {
        ObjectKeys.checkRange(key, offset, length);
        Path file = root.resolve(key);
        try (FileChannel channel = FileChannel.open(file)) {
            if (offset + length > channel.size()) {
                throw new EOFException("it has " + channel.size() + " bytes, and " + (offset + length) + " are needed");
            }
            return read(channel, offset, length);
        } catch (IOException e) {
            throw failure("read", file, 0, e);
        }
    }

    @Override
    public Page list(String prefix, @Nullable String token, int limit) {
        ObjectKeys.checkList(prefix, limit);
        try {
            return new DirectoryListing(prefix, token == null ? "" : token, limit).read(root);
        } catch (IOException e) {
            throw failure("list", root.resolve(prefix), 0, e);
        }
    }

    @Override
    public Page listFolders(String prefix, @Nullable String token) {
        ObjectKeys.checkList(prefix, PAGE_MAX);
        try {
            return new DirectoryListing(prefix, token == null ? "" : token, PAGE_MAX).readFolders(root);
        } catch (IOException e) {
            throw failure("list", root.resolve(prefix), 0, e);
        }
    }

    @Override
    public void delete(String key) {
        ObjectKeys.check(key);
        Path file = root.resolve(key);
        try {
            if (Files.deleteIfExists(file)) {
                DurableFiles.forceDirectory(parent(file));
            }
        } catch (IOException e) {
            throw failure("delete", file, 0, e);
        }
    }

    private static boolean publish(Path temporary, Path file) throws IOException {
        try {
            Files.createLink(file, temporary);
            return true;
        } catch (FileAlreadyExistsException e) {
            // NFS also reports this when it repeats a link whose reply was lost.
            return Files.mismatch(file, temporary) < 0;
        } catch (NoSuchFileException e) {
            throw e;
        } catch (FileSystemException e) {
            throw new IOException("failed to create a hard link, which the file system must support: " + reason(e), e);
        }
    }

    @Override
    public void deleteUnfinished() {
        try {
            if (Files.isDirectory(temporaries)) {
                deleteTemporaries(Long.MAX_VALUE);
                DurableFiles.forceDirectory(temporaries);
            }
        } catch (IOException e) {
            throw failure("delete the files in", temporaries, 0, e);
        }
    }

    private void deleteTemporaries(long cutoffMs) throws IOException {
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(temporaries, "????????-????-????-????-????????????")) {
            for (Path file : files) {
                long modifiedMs = file.toFile().lastModified();
                if (modifiedMs > 0 && modifiedMs < cutoffMs) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    /**
     * Closes the root to other users or, if that is impossible, the key's entry in it.
     *
     * @return whether the root's group has been given access, and so gets it to new files too
     */
    private boolean restrict(String key) throws IOException {
        Path real = root.toRealPath();
        if (!PrivatePaths.restrict(real)) {
            PrivatePaths.restrict(real.resolve(key.split("/", 2)[0]));
        }
        return PrivatePaths.isSharedWithGroup(real);
    }

    /** Synchronized so that no thread uses a new directory before its entry is durable. */
    private synchronized void createDirectory(Path directory, boolean isShared) throws IOException {
        if (!Files.isDirectory(directory)) {
            createDirectory(parent(directory), isShared);
            String permissions = !directory.startsWith(root) ? "rwxrwxrwx" : isShared ? "rwxrwx---" : "rwx------";
            Files.createDirectories(directory, PrivatePaths.atMost(directory, permissions));
            handOver(directory);
            DurableFiles.forceDirectory(parent(directory));
        }
    }

    private void write(Path file, byte[] content, boolean isShared) throws IOException {
        try (FileChannel channel = FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PrivatePaths.atMost(file, isShared ? "rw-rw----" : "rw-------"))) {
            handOver(file);
            int done = 0;
            while (done < content.length) {
                done += channel.write(ByteBuffer.wrap(content, done, Math.min(TRANSFER_BYTES, content.length - done)));
            }
            channel.force(true);
        }
    }

    /** Gives what root creates to the store's first writer, so that one command under sudo does not lock a service out. */
    private void handOver(Path created) throws IOException {
        if (!created.getFileSystem().supportedFileAttributeViews().contains("unix")
                || !Files.getAttribute(created, UID, LinkOption.NOFOLLOW_LINKS).equals(0)
                || !Files.isDirectory(temporaries)) {
            return;
        }
        Object owner = Files.getAttribute(temporaries, UID, LinkOption.NOFOLLOW_LINKS);
        if (!owner.equals(0)) {
            try {
                Files.setAttribute(created, UID, owner, LinkOption.NOFOLLOW_LINKS);
            } catch (FileSystemException refused) {
                // Root may lack that right in a container or on a filer. The write itself is still valid.
            }
        }
    }

    private static byte[] read(FileChannel channel, long offset, int length) throws IOException {
        byte[] bytes = new byte[length];
        int done = 0;
        while (done < length) {
            int count =
                    channel.read(ByteBuffer.wrap(bytes, done, Math.min(TRANSFER_BYTES, length - done)), offset + done);
            if (count < 0) {
                throw new EOFException("it was truncated during the read");
            }
            done += count;
        }
        return bytes;
    }

    private static Path parent(Path path) {
        return Objects.requireNonNull(path.getParent());
    }

    /** {@code neededBytes} is the free space that a write needs, and 0 for other operations. */
    static StoreException failure(String verb, Path path, long neededBytes, IOException e) {
        String action = verb + " " + path;
        if (e instanceof NoSuchFileException) {
            return StoreException.cannot(action, Kind.NOT_FOUND, "it does not exist", e);
        }
        if (e instanceof AccessDeniedException) {
            return new StoreException(
                    Kind.DENIED,
                    "Cannot " + action + ": permission denied. Check the owner and mode of " + e.getMessage()
                            + " and its directory.",
                    e);
        }
        if (e instanceof NotDirectoryException || e instanceof FileAlreadyExistsException) {
            return StoreException.cannot(action, Kind.MISCONFIGURED, e.getMessage() + " is not a directory", e);
        }
        Kind kind = e instanceof EOFException ? Kind.OUT_OF_RANGE : diagnose(path, neededBytes);
        return StoreException.cannot(action, kind, reason(e), e);
    }

    /** The JDK exposes errno only as translated text, so the state of the file system decides. */
    private static Kind diagnose(Path path, long neededBytes) {
        Path existing = path;
        while (existing.getParent() != null && !Files.exists(existing)) {
            existing = parent(existing);
        }
        if (!existing.equals(path) && !Files.isDirectory(existing)) {
            return Kind.MISCONFIGURED;
        }
        if (neededBytes > 0 && !Files.isWritable(existing)) {
            return Kind.DENIED;
        }
        return existing.toFile().getUsableSpace() < neededBytes ? Kind.FULL : Kind.UNAVAILABLE;
    }

    private static String reason(IOException e) {
        return Objects.requireNonNullElse(
                e instanceof FileSystemException system ? system.getReason() : e.getMessage(), e.toString());
    }
}
