// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.ratis;

import io.tidemark.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Holds a Raft reply back until what it reports survives a power failure. Ratis renames a vote, a term and an installed snapshot
 * into place without an fsync of their directory. Thread-safe.
 */
final class DurableReplies implements ServerInterceptor {
    private final Path group;
    private List<Object> forcedVersion = List.of();

    /** @param group the directory of the Raft group */
    DurableReplies(Path group) {
        this.group = group;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendMessage(R reply) {
                        try {
                            forceVote();
                            if (reply instanceof InstallSnapshotReplyProto) {
                                DurableFiles.forceDirectory(group);
                            }
                        } catch (IOException failed) {
                            throw Status.UNAVAILABLE
                                    .withDescription("failed to fsync " + group + ": " + failed.getMessage())
                                    .asRuntimeException();
                        }
                        super.sendMessage(reply);
                    }
                },
                headers);
    }

    /** Fsyncs the directory of the vote and the term, if they were replaced since the last call. Otherwise it opens no file. */
    synchronized void forceVote() throws IOException {
        Path current = group.resolve("current");
        BasicFileAttributes vote = Files.readAttributes(current.resolve("raft-meta"), BasicFileAttributes.class);
        List<Object> version = List.of(String.valueOf(vote.fileKey()), vote.lastModifiedTime());
        if (!version.equals(forcedVersion)) {
            DurableFiles.forceDirectory(current);
            forcedVersion = version;
        }
    }
}
