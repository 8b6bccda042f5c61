// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.fault;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.zip.CRC32C;

/** Ways to corrupt a file that no process has open. Each returns a description of the change. */
enum FileDamage {
    /** Flips one bit of the written data. */
    BIT_FLIP {
        @Override
        void change(RandomAccessFile file, Random random) throws IOException {
            long writtenBytes = writtenBytes(file);
            long position = notZero(file, writtenBytes, random);
            file.seek(position);
            int before = file.read();
            file.seek(position);
            file.write(before ^ (1 << random.nextInt(8)));
        }
    },
    /** Truncates the last quarter of the written data. */
    TRUNCATION {
        @Override
        void change(RandomAccessFile file, Random random) throws IOException {
            file.setLength(writtenBytes(file) * 3 / 4);
        }
    };

    private static final int TRIES = 1_000;

    abstract void change(RandomAccessFile file, Random random) throws IOException;

    /** Corrupts the file. Returns its size and checksum before and after as evidence; empty if they did not change. */
    String done(Path path, Random random) throws IOException {
        String before = sum(path);
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            change(file, random);
        }
        String after = sum(path);
        return before.equals(after)
                ? ""
                : this + " of " + path.subpath(path.getNameCount() - 2, path.getNameCount()) + ": " + before + ", now "
                        + after;
    }

    private static String sum(Path path) throws IOException {
        CRC32C crc = new CRC32C();
        crc.update(Files.readAllBytes(path));
        return Files.size(path) + " bytes with checksum " + Long.toHexString(crc.getValue());
    }

    /** Picks a non-zero byte in the middle half of the data. Zeros may be padding, and the first bytes are the file header. */
    private static long notZero(RandomAccessFile file, long writtenBytes, Random random) throws IOException {
        for (int i = 0; i < TRIES; i++) {
            long position = writtenBytes / 4 + (long) (random.nextDouble() * writtenBytes / 2);
            file.seek(position);
            if (file.read() > 0) {
                return position;
            }
        }
        // The middle appears to be all zeros, but the last written byte is non-zero.
        return writtenBytes - 1;
    }

    /** Position after the last byte that is not zero. */
    private static long writtenBytes(RandomAccessFile file) throws IOException {
        byte[] block = new byte[1 << 16];
        long end = 0;
        file.seek(0);
        long at = 0;
        for (int count = file.read(block); count > 0; count = file.read(block)) {
            for (int i = count - 1; i >= 0; i--) {
                if (block[i] != 0) {
                    end = at + i + 1;
                    break;
                }
            }
            at += count;
        }
        return end;
    }
}
