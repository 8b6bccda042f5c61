// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.runtime;

import io.tidemark.engine.request.FetchRequests;
import io.tidemark.engine.request.ImportRequests;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.Responder;
import io.tidemark.metadata.client.MetadataClient;
import io.tidemark.metadata.command.TopicStateCommands;
import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.mirror.copy.CopyPorts;
import io.tidemark.mirror.copy.CopyTask;
import io.tidemark.mirror.copy.LinkPlan;
import io.tidemark.mirror.source.BatchSource;
import io.tidemark.mirror.source.SourceFetch;
import io.tidemark.mirror.source.SourcePartition;
import io.tidemark.mirror.source.SourceRead;
import io.tidemark.mirror.source.SourceRoutes;
import io.tidemark.mirror.tidemark.FetchWire;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.ImportRequest;
import io.tidemark.v1.ImportResponse;
import io.tidemark.v1.MirrorPartitionRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
    private final FetchRequests fetches;
    private final MetadataClient metadata;
    private final Function<LinkPlan.Source, BatchSource> sources;
    private final Executor loop;
    private final Executor closer;

    /** Ports that can also read the local logs, which a new leader needs in order to compare them with the source. */
    public BrokerPorts(
            ImportRequests imports,
            FetchRequests fetches,
            MetadataClient metadata,
            Function<LinkPlan.Source, BatchSource> sources,
            Executor loop,
            Executor closer) {
        this.imports = imports;
        this.fetches = fetches;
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
    public void readLocal(CopyTask task, long offset, Consumer<SourceRead> done) {
        SourcePartition local = new SourcePartition(
                task.topic(), task.key().topicId(), task.key().partition());
        SourceFetch fetch = new SourceFetch(0, List.of(new SourceFetch.Position(local, offset, -1)), 1, 1, 0, 0);
        CompletableFuture<SourceRead> read = new CompletableFuture<>();
        FetchRequest.Builder request =
                FetchWire.request(fetch, List.of(new SourceRoutes.Leader(0, task.leaderEpoch(), "", 0))).toBuilder();
        // The owner also reads beyond the cut.
        request.getPartitionsBuilder(0).setOwner(task.owner());
        FetchRequests.Fetch open = fetches.fetch(CONTEXT, request.build(), new Responder<>() {
            @Override
            public void respond(FetchResponse response) {
                read.complete(FetchWire.reads(fetch, response).get(0));
            }

            @Override
            public void fail(String reason, Refusal refusal) {
                read.complete(new SourceRead.Failed(SourceRead.Cause.UNAVAILABLE, refusal.message()));
            }
        });
        var unused = read.thenAccept(result -> {
            done.accept(result);
            post(open::close);
        });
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
    public long cutMs(String link) {
        return MirrorCuts.of(metadata.image(), link).getTimeMs();
    }

    @Override
    public void post(Runnable task) {
        loop.execute(task);
    }
}
