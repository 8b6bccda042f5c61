// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.process;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** One node's data directory, with operations to inject faults into its storage. */
final class NodeStorage {
    private static final long MEMORY_MIB = 384;
    private static final long IMAGE_BYTES = 1L << 30;
    private static final int FILL_BYTES = 1 << 16;
    private static final long RESERVES_BYTES = 17 << 20;
    private static final String BOOT_ID = "/proc/sys/kernel/random/boot_id";

    private final NodePlan node;
    private final Storage kind;

    NodeStorage(NodePlan node, Storage kind) {
        this.node = node;
        this.kind = kind;
    }

    void create() throws IOException {
        Files.createDirectories(data());
        Remains.own(node.directory());
        switch (kind) {
            case PLAIN -> {}
            case MEMORY ->
                Shell.run("mount", "-t", "tmpfs", "-o", "size=" + MEMORY_MIB + "m", "tmpfs", data().toString());
            case IMAGE -> {
                try (RandomAccessFile file = new RandomAccessFile(image().toFile(), "rw")) {
                    file.setLength(IMAGE_BYTES);
                }
                Shell.run("mkfs.ext4", "-q", "-m", "0", image().toString());
                mount();
                newBoot();
            }
        }
    }

    private Path data() {
        return node.dataDirectory();
    }

    private Path image() {
        return node.directory().resolve("disk.img");
    }

    private Path bootId() {
        return node.directory().resolve("boot-id");
    }

    private void mount() throws IOException {
        Shell.run("mount", "-o", "loop", image().toString(), data().toString());
    }

    private void newBoot() throws IOException {
        Files.writeString(bootId(), UUID.randomUUID() + "\n");
    }

    /** The command prefix that makes a node see this storage's boot id. */
    List<String> prefix() {
        return kind != Storage.IMAGE
                ? List.of()
                : List.of(
                        "unshare",
                        "-m",
                        "sh",
                        "-c",
                        "mount --bind " + bootId() + " " + BOOT_ID + " && exec \"$@\"",
                        "node");
    }

    /**
     * Simulates a power cut: discards data not yet written to the image and changes the boot id. The node must be stopped.
     *
     * @return the digests of the files before and after, as evidence; empty if no file changed
     */
    String cutPower() throws IOException {
        if (kind != Storage.IMAGE) {
            throw new IllegalStateException("no image to cut the power of");
        }
        Path left = node.directory().resolve("disk-after-power-cut.img");
        String before = digest();
        Shell.run("cp", "--sparse=always", image().toString(), left.toString());
        Shell.run("umount", data().toString());
        Files.move(left, image(), StandardCopyOption.REPLACE_EXISTING);
        mount();
        newBoot();
        String after = digest();
        return before.equals(after) ? "" : "files changed: " + before.strip() + " then " + after.strip();
    }

    /** A digest of names and contents of all files. */
    private String digest() throws IOException {
        return Shell.run(
                "sh", "-c", "cd " + data() + " && find . -type f -print0 | sort -z | xargs -0 md5sum | md5sum");
    }

    /** Deletes the contents of the data directory. */
    void empty() throws IOException {
        try (Stream<Path> files = Files.walk(data())) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                if (!file.equals(data())) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Writes a file that takes all space; returns its size in bytes. */
    long fill() throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect(FILL_BYTES);
        try (FileChannel file = FileChannel.open(ballast(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            while (usableBytes() > 0) {
                zeros.clear();
                file.write(zeros);
            }
        } catch (IOException e) {
            // The node writes too: the last block need not fit. By now it may have released its reserves.
            if (usableBytes() > RESERVES_BYTES + FILL_BYTES) {
                throw e;
            }
        }
        return Files.size(ballast());
    }

    void drain() throws IOException {
        Files.deleteIfExists(ballast());
    }

    long usableBytes() throws IOException {
        return Files.getFileStore(data()).getUsableSpace();
    }

    private Path ballast() {
        return data().resolve("ballast");
    }

    /** Replaces the mounted file system with a plain copy of its files. The node must be stopped. */
    void removeButKeepFiles() throws IOException {
        Path copy = node.directory().resolve("data-kept");
        try {
            if (kind != Storage.PLAIN) {
                Shell.run("cp", "-a", "--sparse=always", data().toString(), copy.toString());
            }
        } finally {
            remove();
        }
        if (kind != Storage.PLAIN) {
            Files.move(copy, data(), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    void remove() {
        if (kind != Storage.PLAIN) {
            Shell.succeeds(List.of("umount", "-l", data().toString()));
        }
    }
}
