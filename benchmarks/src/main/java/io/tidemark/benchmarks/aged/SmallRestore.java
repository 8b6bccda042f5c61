// SPDX-License-Identifier: Apache-2.0
package io.tidemark.benchmarks.aged;

import com.google.gson.Gson;
import io.tidemark.backup.repository.Repository;
import io.tidemark.backup.restore.Restore;
import io.tidemark.backup.restore.RestoreResult;
import io.tidemark.backup.restore.RestoreTarget;
import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.store.ObjectStore;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.consumer.OffsetAndMetadata;
import io.tidemark.client.metadata.ClientConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Pattern;

/** Restores the small topic and its group's offset, and checks both. Its process is what the benchmark measures. */
final class SmallRestore {
    private SmallRestore() {}

    /** The arguments are the repository, days, records, delay in ms, bootstrap servers and the file for the counts. */
    public static void main(String[] arguments) throws IOException {
        Workload workload = new Workload(Integer.parseInt(arguments[1]), Integer.parseInt(arguments[2]));
        Duration delay = Duration.ofMillis(Long.parseLong(arguments[3]));
        try (GeneratedStore store = new GeneratedStore(Path.of(arguments[0]), workload, delay)) {
            run(store, workload, arguments[4], Workload.SMALL);
            Files.writeString(Path.of(arguments[5]), new Gson().toJson(store.counts()));
        }
    }

    static void run(ObjectStore store, Workload workload, String bootstrap, String name) throws IOException {
        RestoreOptions options = RestoreOptions.defaults()
                .withTopics(Pattern.compile(Workload.SMALL))
                .withRename(Workload.SMALL, name);
        try (RestoreTarget target = RestoreTarget.connect(ClientConfig.of(bootstrap))) {
            RestoreResult result = Restore.prepare(Repository.open(store, null), target, options)
                    .run();
            Map<TopicPartition, OffsetAndMetadata> offsets = target.committed(Workload.SMALL + "-reader");
            OffsetAndMetadata offset = offsets.get(new TopicPartition(name, 0));
            if (result.records() != workload.smallRecords()
                    || offset == null
                    || offset.offset() != workload.smallRecords()
                    || !result.plan().omissions().isEmpty()) {
                throw new IOException(
                        "restored " + result.records() + " of " + workload.smallRecords() + " records with the offsets "
                                + offsets + ": " + result.plan().warnings());
            }
        }
    }
}
