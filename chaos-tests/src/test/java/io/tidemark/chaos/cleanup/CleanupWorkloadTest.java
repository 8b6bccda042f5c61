// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.cleanup;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.fault.Nemeses;
import io.tidemark.metadata.control.TopicConfigs;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class CleanupWorkloadTest {
    private final ExpectedTable expected = new ExpectedTable();

    @Test
    void changesEveryTopicConfig() {
        Set<String> changed = new TreeSet<>(ConfigChoices.COMPACTED.values().keySet());
        changed.addAll(ConfigChoices.EXPIRING.values().keySet());

        assertThat(TopicConfigs.keys()).allMatch(key -> changed.contains(key.name()));
    }

    @Test
    void leavesOutOnlyAMinimumIsrOfOneWhenAVolumeRollsBackUndetected() {
        Map<String, List<String>> rest = new TreeMap<>(ConfigChoices.EXPIRING.values());
        rest.put("min.insync.replicas", List.of("2", "3"));

        ConfigChoices choices = CleanupWorkload.expiringChoices(Nemeses.named(List.of("kill", "rollback-snapshot")));

        assertThat(choices.values()).isEqualTo(rest);
    }

    @Test
    void lowersTheMinimumIsrToOneUnderEveryOtherFault() {
        ConfigChoices choices = CleanupWorkload.expiringChoices(Nemeses.all().stream()
                .filter(fault -> !fault.name().equals("rollback-snapshot"))
                .toList());

        assertThat(choices.values().get("min.insync.replicas")).contains("1");
    }

    @Test
    void reportsLostResurrectedAndInventedValues() {
        expected.acknowledged(1, 10);
        expected.acknowledged(2, 20);
        expected.acknowledged(2, ExpectedTable.ABSENT);

        assertThat(expected.differences(Map.of(1, 10L))).isEmpty();
        assertThat(expected.differences(Map.of(2, 20L, 3, 30L))).hasSize(3);
    }

    @Test
    void acceptsAWriteInDoubtUntilALaterOneIsAcknowledged() {
        expected.inDoubt(1, 10);
        assertThat(expected.differences(Map.of())).isEmpty();
        assertThat(expected.differences(Map.of(1, 10L))).isEmpty();

        expected.acknowledged(1, 11);
        assertThat(expected.differences(Map.of(1, 10L))).hasSize(1);
    }
}
