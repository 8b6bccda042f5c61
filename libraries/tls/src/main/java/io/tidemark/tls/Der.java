// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** One DER element of up to 64 KiB, which is enough for keys. Malformed input may cause any runtime exception. */
final class Der {
    static final int INTEGER = 0x02;
    static final int OCTET_STRING = 0x04;
    static final int SEQUENCE = 0x30;

    private static final int LONG_LENGTH = 0x80;

    final int tag;
    final byte[] content;

    private Der(ByteBuffer in) {
        tag = Byte.toUnsignedInt(in.get());
        int first = Byte.toUnsignedInt(in.get());
        int length =
                switch (first) {
                    case LONG_LENGTH + 1 -> Byte.toUnsignedInt(in.get());
                    case LONG_LENGTH + 2 -> in.getChar();
                    default -> first;
                };
        content = new byte[length];
        in.get(content);
    }

    static Der parse(byte[] bytes) {
        return new Der(ByteBuffer.wrap(bytes));
    }

    List<Der> children() {
        List<Der> children = new ArrayList<>();
        for (ByteBuffer in = ByteBuffer.wrap(content); in.hasRemaining(); ) {
            children.add(new Der(in));
        }
        return children;
    }

    Der child(int index) {
        return children().get(index);
    }

    String hex() {
        return HexFormat.of().formatHex(content);
    }

    static byte[] encode(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xff) {
            out.write(LONG_LENGTH + 2);
            out.write(length >> Byte.SIZE);
        } else if (length >= LONG_LENGTH) {
            out.write(LONG_LENGTH + 1);
        }
        out.write(length);
        Stream.of(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }
}
