// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.kerberos;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.StringJoiner;
import javax.security.sasl.AuthenticationException;

/** Reads the unencrypted parts of a client's tokens (RFC 4121, RFC 4120), which the JDK uses without limits. */
final class GssTokens {
    private static final int FRAME = 0x60;
    private static final int AP_REQUEST = 0x6e;
    private static final int TICKET = 0x61;
    private static final int SEQUENCE = 0x30;
    private static final int OBJECT_ID = 0x06;
    private static final int GENERAL_STRING = 0x1b;
    private static final int FIRST_FIELD = 0xa0;
    private static final int LONG_FORM = 0x80;

    private GssTokens() {}

    /** The principal that the ticket in a first token claims to be for. */
    static String serviceOf(byte[] token) throws AuthenticationException {
        ByteBuffer frame = next(ByteBuffer.wrap(token), FRAME);
        next(frame, OBJECT_ID);
        require(frame.remaining() >= Short.BYTES && frame.getShort() == 0x0100);
        ByteBuffer request = next(next(frame, AP_REQUEST), SEQUENCE);
        ByteBuffer ticket = next(next(field(request, 3), TICKET), SEQUENCE);
        String realm = text(field(ticket, 1));
        ByteBuffer components = next(field(next(field(ticket, 2), SEQUENCE), 1), SEQUENCE);
        StringJoiner name = new StringJoiner("/", "", "@" + realm);
        while (components.hasRemaining()) {
            name.add(text(components));
        }
        return name.toString();
    }

    /** With RC4 and DES keys, later tokens also have a frame, whose stated length the JDK would allocate. */
    static void checkLength(byte[] token) throws AuthenticationException {
        if (token.length > 0 && token[0] == FRAME) {
            next(ByteBuffer.wrap(token), FRAME);
        }
    }

    /** The content of a sequence's field. All fields before it must be present. */
    private static ByteBuffer field(ByteBuffer sequence, int index) throws AuthenticationException {
        ByteBuffer rest = sequence.duplicate();
        for (int skipped = 0; skipped < index; skipped++) {
            next(rest, FIRST_FIELD + skipped);
        }
        return next(rest, FIRST_FIELD + index);
    }

    private static String text(ByteBuffer in) throws AuthenticationException {
        return UTF_8.decode(next(in, GENERAL_STRING)).toString();
    }

    /** Consumes one DER value and returns its content. */
    private static ByteBuffer next(ByteBuffer in, int tag) throws AuthenticationException {
        require(in.remaining() >= 2 && Byte.toUnsignedInt(in.get()) == tag);
        int length = Byte.toUnsignedInt(in.get());
        if (length >= LONG_FORM) {
            int bytes = length - LONG_FORM;
            require((bytes == 1 || bytes == 2) && in.remaining() >= bytes);
            length = bytes == 1 ? Byte.toUnsignedInt(in.get()) : Short.toUnsignedInt(in.getShort());
        }
        require(length <= in.remaining());
        ByteBuffer content = in.slice(in.position(), length);
        in.position(in.position() + length);
        return content;
    }

    private static void require(boolean condition) throws AuthenticationException {
        if (!condition) {
            throw new AuthenticationException("the GSSAPI message is not a well-formed Kerberos token");
        }
    }
}
