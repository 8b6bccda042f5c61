// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("full")
@Timeout(180)
class IdleGroupsTest {
    private static final String TOPIC = "quiet-orders";

    private final LinkSite east = new LinkSite(1);
    private final LinkSite west = new LinkSite(1);

    @AfterEach
    void stop() {
        try (east) {
            west.close();
        } finally {
            CountedSources.READS.clear();
        }
    }

    @Test
    void aGroupCostsNoRequestWhileItsOffsetsStayTheSame() {
        List<String> idle =
                IntStream.range(0, 20).mapToObj(number -> "quiet-" + number).toList();
        east.create(TOPIC, "a", "b", "c");
        idle.forEach(group -> east.commit(group, TOPIC, 0));
        west.mirrors.create(east.spec("quiet")
                .setSource(CountedSources.SCHEME + "://" + east.cluster.bootstrapServers())
                .build());
        idle.forEach(group -> west.awaitCommitted(group, TOPIC, 0));
        assertThat(CountedSources.READS).containsOnlyKeys(idle);
        CountedSources.READS.clear();

        List<String> woken = idle.subList(0, 3);
        for (String group : woken) {
            east.commit(idle.get(10), TOPIC, 0);
            for (long offset : List.of(3L, 0L, 2L)) {
                east.commit(group, TOPIC, offset);
                west.awaitCommitted(group, TOPIC, offset);
            }
        }

        assertThat(CountedSources.READS).containsOnlyKeys(woken);
    }
}
