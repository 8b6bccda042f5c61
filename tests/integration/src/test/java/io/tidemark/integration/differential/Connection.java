// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import io.tidemark.text.HostPort;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestUtils;
import org.jspecify.annotations.Nullable;

/** A connection that opens on demand, and again after the broker has closed it. */
final class Connection implements AutoCloseable {
    private static final int TIMEOUT_MS = 60_000;

    private final HostPort address;
    private final String clientId;
    private Socket socket = new Socket();

    Connection(String address, String clientId) {
        this.address = HostPort.parse(address);
        this.clientId = clientId;
    }

    void send(ApiMessage request, short version) {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(request.apiKey())
                .setRequestApiVersion(version)
                .setClientId(clientId);
        ByteBuffer bytes = RequestUtils.serialize(
                header, ApiKeys.forId(request.apiKey()).requestHeaderVersion(version), request, version);
        try {
            if (!socket.isConnected()) {
                socket = new Socket(address.host(), address.port());
                socket.setSoTimeout(TIMEOUT_MS);
                socket.setTcpNoDelay(true);
            }
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(4 + bytes.remaining())
                            .putInt(bytes.remaining())
                            .put(bytes)
                            .array());
        } catch (IOException closed) {
            close();
        }
    }

    boolean hasResponse() {
        try {
            return socket.getInputStream().available() > 0;
        } catch (IOException closed) {
            return true;
        }
    }

    /** The next response, or null if the broker closed the connection. */
    @Nullable
    ApiMessage receive(ApiKeys api, short version) {
        try {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            ByteBufferAccessor bytes = new ByteBufferAccessor(ByteBuffer.wrap(in.readNBytes(in.readInt())));
            new ResponseHeaderData().read(bytes, api.responseHeaderVersion(version));
            ApiMessage response = api.messageType.newResponse();
            response.read(bytes, version);
            return response;
        } catch (SocketTimeoutException silent) {
            throw new IllegalStateException(address + " did not respond to " + api, silent);
        } catch (IOException closed) {
            close();
            return null;
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        socket = new Socket();
    }
}
