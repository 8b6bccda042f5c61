// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

/** How much clients and nodes pass to a socket in one system call. Netty's defaults of 64 KiB make large messages costly. */
public final class SocketSizes {
    /**
     * The channel's high water mark, up to which HTTP/2 frames are written together. It costs no memory: the frames are slices
     * of messages that are already in network buffers.
     */
    public static final int WRITE_BYTES = 1 << 20;

    /** The largest read on an outgoing connection. Accepted connections are too numerous for it. */
    public static final int READ_BYTES = 256 << 10;

    private SocketSizes() {}
}
