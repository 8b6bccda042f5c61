// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.runtime;

import io.tidemark.engine.request.ImportRequests;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.mirror.copy.CopyPorts;
import io.tidemark.mirror.copy.LinkPlan;
import io.tidemark.mirror.source.BatchSource;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import io.tidemark.v1.MirrorPartitionRecord;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Connects the copier to a broker's request layer and metadata. */
public final class BrokerPorts implements CopyPorts {
    private static final RequestContext CONTEXT =
            new RequestContext(RequestContext.LOCAL.principal(), RequestContext.LOCAL.listener(), "mirror", "mirror");
    private static final long STORE_TIMEOUT_MS = 3_000;

    private final ImportRequests imports;
    private final MetadataClient metadata;
    private final Function<LinkPlan.Source, BatchSource> sources;
    private final Executor loop;
    private final Executor closer;

    /**
     * Ports over a broker's parts.
     *
     * @param loop see {@link CopyPorts#post}
     * @param closer closes sources, which blocks
     */
    public BrokerPorts(
            ImportRequests imports,
            MetadataClient metadata,
            Function<LinkPlan.Source, BatchSource> sources,
            Executor loop,
            Executor closer) {
        this.imports = imports;
        this.metadata = metadata;
        this.sources = sources;
        this.loop = loop;
        this.closer = closer;
    }

    @Override
    public BatchSource open(LinkPlan.Source source) {
        return sources.apply(source);
    }

    @Override
    public void release(BatchSource source) {
        closer.execute(source::close);
    }

    @Override
    public void importBatches(ImportRequest request, Consumer<ImportResponse> done) {
        imports.importBatches(CONTEXT, request, done);
    }

    @Override
    public void store(List<MirrorPartitionRecord> rows, Runnable done) {
        var unused = metadata.submit(new TopicStateCommands.PutPartitions(rows), STORE_TIMEOUT_MS)
                .whenComplete((answer, failure) -> done.run());
    }

    @Override
    public @Nullable MirrorPartitionRecord stored(PartitionKey key) {
        return metadata.image().rows(MirrorLinks.PARTITIONS).get(key);
    }

    @Override
    public void post(Runnable task) {
        loop.execute(task);
    }
}
