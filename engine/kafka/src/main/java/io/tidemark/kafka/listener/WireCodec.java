// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.tidemark.kafka.api.KafkaApi;
import io.tidemark.kafka.api.StoredBatches;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;

/** Converts between frames and Kafka's generated message classes. */
final class WireCodec {
    private WireCodec() {}

    /**
     * A parsed request.
     *
     * @param body null for a version of ApiVersions that is not supported
     * @param bodyBytes the frame after the header
     * @param weightBytes estimated heap of the parsed objects
     */
    record Request(RequestHeaderData header, @Nullable ApiMessage body, ByteBuffer bodyBytes, long weightBytes) {}

    /** Like Kafka, ignores bytes after the body. */
    static Request parse(KafkaApi api, ByteBuffer frame, long limitBytes) {
        short version = frame.getShort(Short.BYTES);
        WeighingReader in = new WeighingReader(api.key(), frame.duplicate(), limitBytes);
        try {
            if (!api.supports(version)) {
                RequestHeaderData header = new RequestHeaderData(in, (short) 1).setRequestApiVersion((short) 0);
                return new Request(header, null, in.buffer(), in.weightBytes());
            }
            RequestHeaderData header = new RequestHeaderData(in, api.key().requestHeaderVersion(version));
            ByteBuffer bodyBytes = in.buffer().slice();
            ApiMessage body = api.key().messageType.newRequest();
            if (OldListOffsets.matches(api.key(), version)) {
                ByteBuffer upgraded = OldListOffsets.upgradeRequest(bodyBytes);
                WeighingReader rest = new WeighingReader(api.key(), upgraded.duplicate(), limitBytes);
                body.read(rest, OldListOffsets.PARSED_VERSION);
                return new Request(header, body, upgraded, in.weightBytes() + rest.weightBytes());
            }
            body.read(in, version);
            return new Request(header, body, bodyBytes, in.weightBytes());
        } catch (RuntimeException malformed) {
            throw new BadConnectionException("cannot parse its " + api.key().name + " request of version " + version
                    + ": " + Objects.requireNonNullElse(malformed.getMessage(), "it is truncated"));
        }
    }

    /** A SASL message without a Kafka header, as the equivalent SaslAuthenticate request. */
    static Request bareToken(ByteBuffer frame) {
        byte[] token = new byte[frame.remaining()];
        frame.duplicate().get(token);
        return new Request(
                new RequestHeaderData(), new SaslAuthenticateRequestData().setAuthBytes(token), frame, token.length);
    }

    /** The response that gives every entry of a request the same error. */
    static ApiMessage errorResponse(ApiKeys key, short version, ByteBuffer bodyBytes, Throwable error) {
        try {
            short parsed = OldListOffsets.matches(key, version) ? OldListOffsets.PARSED_VERSION : version;
            AbstractResponse response = AbstractRequest.parseRequest(key, parsed, new ByteBufferAccessor(bodyBytes))
                    .request
                    .getErrorResponse(error);
            return response.data();
        } catch (RuntimeException invalid) {
            throw new BadConnectionException("its " + key.name + " request is invalid: " + invalid.getMessage());
        }
    }

    /** The response's frame, with its length prefix. */
    static ByteBuf encode(int correlationId, short version, ApiMessage body, long limitBytes, Channel channel) {
        ApiKeys key = ApiKeys.forId(body.apiKey());
        if (OldListOffsets.matches(key, version)) {
            ByteBuffer old = OldListOffsets.encodeResponse(correlationId, (ListOffsetsResponseData) body);
            checkSize(key, old.remaining(), limitBytes);
            return channel.alloc().ioBuffer(old.remaining(), old.remaining()).writeBytes(old);
        }
        ResponseHeaderData header = new ResponseHeaderData().setCorrelationId(correlationId);
        short headerVersion = key.responseHeaderVersion(version);
        ObjectSerializationCache cache = new ObjectSerializationCache();
        int size = header.size(cache, headerVersion) + body.size(cache, version);
        checkSize(key, Integer.toUnsignedLong(size), limitBytes);
        int frameBytes = Integer.BYTES + size;
        Consumer<Writable> content = out -> {
            out.writeInt(size);
            header.write(out, cache, headerVersion);
            body.write(out, cache, version);
        };
        ByteBuf lent =
                body instanceof FetchResponseData fetched ? LentFrame.of(fetched, frameBytes, content, channel) : null;
        if (lent != null) {
            return lent;
        }
        ByteBuf frame = channel.alloc().ioBuffer(frameBytes, frameBytes);
        try {
            content.accept(new FrameWriter(frame.nioBuffer(0, frameBytes)));
            return frame.writerIndex(frameBytes);
        } catch (RuntimeException failed) {
            frame.release();
            throw failed;
        }
    }

    private static void checkSize(ApiKeys key, long bytes, long limitBytes) {
        if (bytes > limitBytes) {
            throw new BadConnectionException("its " + key.name + " response has " + bytes
                    + " bytes and this node's heap allows " + limitBytes + "; request less at once");
        }
    }

    private static final class FrameWriter extends ByteBufferAccessor {
        FrameWriter(ByteBuffer frame) {
            super(frame);
        }

        @Override
        public void writeRecords(BaseRecords records) {
            if (records instanceof StoredBatches stored) {
                stored.bytes().copyTo(buffer());
            } else {
                super.writeRecords(records);
            }
        }
    }
}
