// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.tier;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.tidemark.engine.log.RetainedSegment;
import io.tidemark.v1.TierExtent;
import io.tidemark.v1.TierIndex;
import io.tidemark.v1.TierRoot;
import io.tidemark.wire.RetractionParts;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;

/** Encodes and checks roots and indexes. An extent holds the checksum of its bytes, and a root holds its own. */
public final class TierFormat {
    /** "TMT" and the format's version. */
    private static final int ROOT_MAGIC = 0x544D5401;

    /** The version of a head with a retraction in force. A node below level 12 refuses it, and would otherwise deliver those records. */
    private static final int RETRACTING_MAGIC = 0x544D5402;

    /** Likewise for one that a node of level 12 cannot apply. */
    private static final int SCATTERED_MAGIC = 0x544D5403;

    private static final int ROOT_HEADER_BYTES = 2 * Integer.BYTES;

    private TierFormat() {}

    public static byte[] encode(TierRoot root) {
        byte[] body = root.toByteArray();
        return ByteBuffer.allocate(ROOT_HEADER_BYTES + body.length)
                .putInt(magicOf(root))
                .putInt(crc(body, 0, body.length))
                .put(body)
                .array();
    }

    private static int magicOf(TierRoot root) {
        return root.getRetractionsList().stream()
                .filter(RetractionParts::isInForce)
                .mapToInt(part -> part.getFormat() == 0 ? RETRACTING_MAGIC : SCATTERED_MAGIC)
                .reduce(ROOT_MAGIC, Math::max);
    }

    public static TierRoot root(String key, byte[] bytes) throws TierException {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int magic = bytes.length < ROOT_HEADER_BYTES ? 0 : in.getInt();
        if (magic < ROOT_MAGIC || magic > SCATTERED_MAGIC) {
            throw TierException.corrupt(key, "it is not a root in a format that this version knows");
        }
        if (in.getInt() != crc(bytes, ROOT_HEADER_BYTES, bytes.length - ROOT_HEADER_BYTES)) {
            throw TierException.corrupt(key, "its checksum does not match");
        }
        return parse(key, TierRoot.parser(), in);
    }

    /** Decodes the page or footer that an extent points to. Every child gets a key. */
    public static List<TierExtent> index(TierExtent extent, byte[] bytes) throws TierException {
        verify(extent, bytes);
        return parse(extent.getKey(), TierIndex.parser(), ByteBuffer.wrap(bytes)).getExtentsList().stream()
                .map(child -> child.getKey().isEmpty()
                        ? child.toBuilder().setKey(extent.getKey()).build()
                        : child)
                .toList();
    }

    /** The offsets, size and times of consecutive extents, of which there is at least one. */
    public static TierExtent.Builder summary(List<TierExtent> extents) {
        TierExtent.Builder all = TierExtent.newBuilder()
                .setBaseOffset(extents.get(0).getBaseOffset())
                .setMaxTimestampMs(-1);
        for (TierExtent next : extents) {
            all.setEndOffset(next.getEndOffset())
                    .setSizeBytes(all.getSizeBytes() + next.getSizeBytes())
                    .setMaxTimestampMs(Math.max(all.getMaxTimestampMs(), next.getMaxTimestampMs()))
                    .setLastArrivalMs(Math.max(all.getLastArrivalMs(), next.getLastArrivalMs()))
                    .setLastArrivalOrCommitMs(
                            Math.max(all.getLastArrivalOrCommitMs(), next.getLastArrivalOrCommitMs()));
        }
        return all;
    }

    /** The extent as retention sees it. */
    public static RetainedSegment retained(TierExtent extent) {
        return new RetainedSegment(
                extent.getEndOffset(),
                extent.getSizeBytes(),
                TierTree.isPage(extent) ? -1 : extent.getMaxTimestampMs(),
                extent.getLastArrivalMs());
    }

    static void verify(TierExtent extent, byte[] bytes) throws TierException {
        if (bytes.length != extent.getLength() || crc(bytes, 0, bytes.length) != extent.getCrc()) {
            throw TierException.corrupt(
                    extent.getKey(),
                    "the checksum of offsets " + extent.getBaseOffset() + " to " + (extent.getEndOffset() - 1)
                            + " does not match");
        }
    }

    static <T> T parse(String key, Parser<T> parser, ByteBuffer bytes) throws TierException {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException malformed) {
            throw TierException.corrupt(key, String.valueOf(malformed.getMessage()));
        }
    }

    static int crc(byte[] bytes, int position, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, position, length);
        return (int) crc.getValue();
    }
}
