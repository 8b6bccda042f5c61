// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import io.tidemark.metadata.client.Heartbeat;
import io.tidemark.metadata.client.HeartbeatAnswer;
import io.tidemark.metadata.client.ImageListener;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.v1.DescribeQuorumResponse;
import io.tidemark.v1.ErrorCode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The metadata client of a broker's admin operations. An extension may refuse their commands before the controller sees them. */
public final class VetoedMetadata implements MetadataClient {
    private final MetadataClient metadata;
    private volatile Function<ClusterCommand, CompletionStage<String>> veto =
            command -> CompletableFuture.completedFuture("");

    public VetoedMetadata(MetadataClient metadata) {
        this.metadata = metadata;
    }

    /** Sets the source of the reason why a command may not take a topic name, or of an empty text. It must not block or fail. */
    public void setVeto(Function<ClusterCommand, CompletionStage<String>> reason) {
        veto = reason;
    }

    @Override
    public CompletionStage<CommandAnswer> submit(ClusterCommand command, long timeoutMs) {
        return veto.apply(command)
                .thenCompose(reason -> reason.isEmpty()
                        ? metadata.submit(command, timeoutMs)
                        : CompletableFuture.completedFuture(
                                CommandAnswer.failed(ErrorCode.ERROR_CODE_TOPIC_NOT_WRITABLE, reason, -1)));
    }

    @Override
    public CompletionStage<HeartbeatAnswer> heartbeat(Heartbeat heartbeat) {
        return metadata.heartbeat(heartbeat);
    }

    @Override
    public ClusterImage image() {
        return metadata.image();
    }

    @Override
    public void addListener(ImageListener listener) {
        metadata.addListener(listener);
    }

    @Override
    public int controllerId() {
        return metadata.controllerId();
    }

    @Override
    public CompletionStage<DescribeQuorumResponse> describeQuorum() {
        return metadata.describeQuorum();
    }

    @Override
    public void close() {
        metadata.close();
    }
}
