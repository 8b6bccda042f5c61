// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.backup;

import com.github.luben.zstd.ZstdCompressCtx;
import io.tidemark.backup.catalog.Pack;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.store.DirectoryStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;

/** The baseline: one thread that only compresses with zstd level 1 and computes SHA-256. */
final class CompressAndHash {
    private static final int BLOCK_BYTES = 1 << 20;
    private static final int WARM_UP_HASHES = 200_000;

    private final MessageDigest digest;
    private final ByteBuffer block = ByteBuffer.allocate(2 * BLOCK_BYTES);
    private final byte[] compressed = new byte[3 * BLOCK_BYTES];
    private long nanos;

    private CompressAndHash() throws GeneralSecurityException {
        digest = MessageDigest.getInstance("SHA-256");
    }

    /** The time for all batches of a repository, in blocks of 1 MiB and without the time to read them. */
    static double seconds(Path directory) throws GeneralSecurityException {
        return new CompressAndHash().run(Repository.open(new DirectoryStore(directory), null));
    }

    private double run(Repository repository) {
        for (int i = 0; i < WARM_UP_HASHES; i++) {
            digest.update(compressed, 0, 1024);
        }
        try (ZstdCompressCtx zstd = new ZstdCompressCtx().setLevel(1)) {
            for (Pack pack : repository.packs()) {
                repository.read(
                        pack, pack.chunks(), (chunk, batches) -> batches.forEach(each -> add(each.batch(), zstd)));
            }
            process(zstd);
        }
        return nanos / 1e9;
    }

    private void add(ByteBuffer batch, ZstdCompressCtx zstd) {
        if (block.put(batch).position() >= BLOCK_BYTES) {
            process(zstd);
        }
    }

    private void process(ZstdCompressCtx zstd) {
        long startNanos = System.nanoTime();
        zstd.compressByteArray(compressed, 0, compressed.length, block.array(), 0, block.position());
        digest.update(block.array(), 0, block.position());
        digest.digest();
        nanos += System.nanoTime() - startNanos;
        block.clear();
    }
}
