// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import io.tidemark.console.http.Query;
import io.tidemark.diagnostics.MirrorProgress;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPhase;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The links that copy into this cluster. Their client settings may hold credentials, and are left out. */
record MirrorsView(List<Link> links, Page<Partition> partitions) {
    record Link(
            String name,
            String source,
            String phase,
            int topics,
            @Nullable Long lag,
            @Nullable Long recoveryPointMs,
            @Nullable String problem) {}

    record Partition(
            String link,
            String topic,
            int partition,
            String state,
            String message,
            @Nullable Long lag,
            @Nullable Long recoveryPointMs) {}

    static MirrorsView of(List<MirrorProgress> mirrors, Query query) {
        List<Partition> partitions = mirrors.stream()
                .map(MirrorProgress::mirror)
                .flatMap(MirrorsView::partitionsOf)
                .filter(row -> query.matches(row.topic()))
                .toList();
        return new MirrorsView(mirrors.stream().map(MirrorsView::link).toList(), Page.of(partitions, query));
    }

    private static Link link(MirrorProgress progress) {
        MirrorLink link = progress.mirror().getLink();
        return new Link(
                link.getSpec().getName(),
                link.getSpec().getSource(),
                phase(link, progress),
                progress.mirror().getTopicsCount(),
                Values.known(progress.lagRecords()),
                Values.known(progress.recoveryPointMs()),
                progress.problem().orElse(null));
    }

    private static String phase(MirrorLink link, MirrorProgress progress) {
        if (link.getPhase() == MirrorPhase.MIRROR_PHASE_MIRRORING && !progress.isHealthy()) {
            return link.getPaused() ? "paused" : "impaired";
        }
        return Values.label(link.getPhase(), "MIRROR_PHASE_", "unknown");
    }

    private static Stream<Partition> partitionsOf(MirrorDescription mirror) {
        return mirror.getPartitionsList().stream()
                .map(status -> new Partition(
                        mirror.getLink().getSpec().getName(),
                        status.getTopic(),
                        status.getPartition(),
                        Values.label(status.getState(), "MIRROR_PARTITION_STATE_", "unknown"),
                        status.getMessage(),
                        Values.known(status.getLagRecords()),
                        Values.known(status.getRecoveryPointMs())));
    }
}
