// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.tier;

import com.github.luben.zstd.ZstdInputStream;
import io.tidemark.record.BatchRecords;
import io.tidemark.record.Crc;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordView;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Searches files for a text without knowing their formats: as it is, in any zstd frame, and in any compressed batch. */
record MarkerSearch(String marker) {
    private static final int ZSTD_MAGIC = 0x28B52FFD;
    private static final int MAGIC_AT = 16;

    List<Path> filesUnder(Path directory) {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(Files::isRegularFile).filter(this::isIn).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (UncheckedIOException e) {
            // A running node renames and deletes files.
            if (e.getCause() instanceof NoSuchFileException) {
                return filesUnder(directory);
            }
            throw e;
        }
    }

    private boolean isIn(Path file) {
        try {
            return isIn(Files.readAllBytes(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean isIn(byte[] bytes) {
        if (new String(bytes, StandardCharsets.ISO_8859_1).contains(marker)) {
            return true;
        }
        ByteBuffer all = ByteBuffer.wrap(bytes);
        for (int at = 0; at + RecordBatch.HEADER_BYTES <= bytes.length; at++) {
            if ((bytes[at] == ZSTD_MAGIC >> 24 && all.getInt(at) == ZSTD_MAGIC && isIn(unpacked(bytes, at)))
                    || (bytes[at + MAGIC_AT] == RecordBatch.MAGIC && isInBatch(all.slice(at, bytes.length - at)))) {
                return true;
            }
        }
        return false;
    }

    private static byte[] unpacked(byte[] bytes, int at) {
        ByteArrayOutputStream plain = new ByteArrayOutputStream();
        try (InputStream in = new ZstdInputStream(new ByteArrayInputStream(bytes, at, bytes.length - at))) {
            for (int next = in.read(); next >= 0; next = in.read()) {
                plain.write(next);
            }
        } catch (IOException otherBytesFollow) {
            return plain.toByteArray();
        }
        return plain.toByteArray();
    }

    private boolean isInBatch(ByteBuffer rest) {
        int sizeBytes = RecordBatch.sizeBytes(rest);
        if (sizeBytes < RecordBatch.HEADER_BYTES
                || sizeBytes > rest.remaining()
                || !Crc.matches(rest.limit(sizeBytes))) {
            return false;
        }
        for (RecordView record : BatchRecords.of(rest)) {
            if (Stream.of(record.key(), record.value())
                    .anyMatch(field -> field != null
                            && StandardCharsets.ISO_8859_1
                                    .decode(field)
                                    .toString()
                                    .contains(marker))) {
                return true;
            }
        }
        return false;
    }
}
