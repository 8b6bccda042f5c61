// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Histories that have shown a fault, or that aim at a known kind of fault, by the seed that names their topics. Each begins with the
 * topics {@code a} and {@code b} and a link from the east. A backup with the seed 1 is of the east, or of the west if the east is
 * Kafka, and is not killed.
 */
final class Scripts {
    static final Map<Long, List<Step>> ALL = new TreeMap<>(Map.of(
            // Two lifetimes of one name lie between two backups, while the link is paused.
            1000L,
                    script(
                            "BACKUP a 1",
                            "PAUSE a 1",
                            "CREATE d 1",
                            "WRITE d 1",
                            "GROW d 1",
                            "COMMIT d 1",
                            "DELETE d 1",
                            "CREATE d 2",
                            "WRITE d 2",
                            "DELETE d 2",
                            "RESUME a 1",
                            "BACKUP a 1",
                            "RESTORE_PART a 1",
                            "FAILOVER a 7"),
            // A topic comes and goes before the first backup, and its successor is still empty at a restored time.
            1004L,
                    script(
                            "CREATE d 1",
                            "WRITE d 1",
                            "DELETE d 1",
                            "BACKUP a 1",
                            "CREATE d 2",
                            "COMMIT d 1",
                            "WRITE a 2",
                            "WRITE d 2",
                            "BACKUP a 1",
                            "RESTORE_PART a 1",
                            "PRUNE a 1"),
            // A copied topic is replaced twice during a pause.
            1008L,
                    script(
                            "COMMIT b 1",
                            "BACKUP a 1",
                            "PAUSE a 1",
                            "RECREATE b 1",
                            "WRITE b 1",
                            "RECREATE b 2",
                            "WRITE b 2",
                            "RESUME a 1",
                            "BACKUP a 1",
                            "REPAIR a 1",
                            "SWITCHOVER a 1"),
            // A link that selects no topic is switched over.
            1012L, script("SELECT_TOPICS a 0", "WRITE a 1", "SWITCHOVER a 1", "SELECT_TOPICS a 1", "BACKUP a 1"),
            // A link that selects no topic fails over and back.
            1016L, script("SELECT_TOPICS a 0", "WRITE a 1", "FAILOVER a 7", "FAILBACK a 1", "SELECT_TOPICS a 2"),
            // A link selects no group, and later selects it again.
            1020L,
                    script(
                            "COMMIT a 1",
                            "SELECT_GROUPS a 0",
                            "WRITE a 1",
                            "COMMIT a 2",
                            "SWITCHOVER a 1",
                            "WRITE a 2",
                            "COMMIT a 3",
                            "SELECT_GROUPS a 1"),
            // The only topic of the group is deleted before a backup and a switchover.
            1024L,
                    script(
                            "COMMIT b 1",
                            "BACKUP a 1",
                            "DELETE b 1",
                            "BACKUP a 1",
                            "RESTORE_PART a 1",
                            "SWITCHOVER a 1",
                            "CREATE b 1"),
            // A topic comes and goes while the backup selects only a part.
            1028L,
                    script(
                            "BACKUP a 1",
                            "BACKUP_PART a 1",
                            "CREATE d 1",
                            "WRITE d 1",
                            "WRITE b 1",
                            "DELETE d 1",
                            "BACKUP_PART a 1",
                            "RESTORE_PART a 1",
                            "BACKUP a 1",
                            "RESTORE_PART a 1")));

    private Scripts() {}

    private static List<Step> script(String... steps) {
        return Stream.of(steps).map(Step::parse).toList();
    }
}
