// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.diagnostics.TopicSafety.Answer;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.DescribeClusterResponse;
import io.tidemark.v1.PartitionRecord;
import io.tidemark.v1.QuorumVoter;
import io.tidemark.v1.RestoreDrillResult;
import io.tidemark.v1.TopicDescription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChecklistTest {
    private static final long NOW_MS = Duration.ofDays(1_000).toMillis();

    private final BackupStatus.Builder recorded = BackupStatus.newBuilder();
    private boolean hasController = true;
    private Set<Integer> voters = Set.of();
    private List<Integer> eligible = List.of();

    /** One replica per character of {@code racks}, which names its rack. */
    private TopicSafety check(String racks, int inSync, int minIsr) {
        Map<Integer, String> byBroker = new HashMap<>();
        PartitionRecord.Builder partition =
                PartitionRecord.newBuilder().setMinIsr(minIsr).addAllElr(eligible);
        for (int id = 0; id < racks.length(); id++) {
            partition.addReplicas(id);
            byBroker.put(id, racks.substring(id, id + 1));
            byBroker.remove(id, "-");
        }
        IntStream.range(0, inSync).forEach(partition::addIsr);
        var topic = TopicDescription.newBuilder()
                .setName("orders")
                .addPartitions(partition)
                .build();
        var backups = DescribeBackupsResponse.newBuilder()
                .setSupported(true)
                .setWallTimeMs(NOW_MS)
                .addStatuses(recorded)
                .build();
        List<Finding> findings = new ArrayList<>(new TopicCheckup(topic, Map.of(), byBroker).run(Set.of(), false));
        findings.addAll(new BackupCheckup(backups, Diagnostics.BACKUP_MAX_AGE).run(topic));
        findings.addAll(new SiteCheckup(backups, List.of()).run(topic, BrokerSites.NONE));
        return new Checklist(topic, findings, recorded.build(), new ReplicaSafety(byBroker, quorum()), NOW_MS).answer();
    }

    private QuorumHealth quorum() {
        return new QuorumHealth(
                hasController,
                voters.stream()
                        .map(id -> QuorumVoter.newBuilder().setNodeId(id).build())
                        .toList(),
                voters);
    }

    private static String verdicts(Map<?, Answer> answers) {
        return answers.values().stream().map(answer -> answer.verdict().label()).collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource({
        "abc, 3, 2, yes yes yes",
        "---, 3, 2, yes yes unknown",
        "aaa, 3, 2, yes yes no",
        "aab, 3, 2, yes yes partly",
        "aab, 2, 2, yes partly no",
        "aabb, 4, 2, yes yes partly",
        "abc, 3, 3, yes partly partly",
        "abc, 3, 1, partly partly partly",
        "-, 1, 1, no no no"
    })
    void replicationCoversDiskBrokerAndRackButNeverSiteOrBadWrites(
            String racks, int inSync, int minIsr, String expected) {
        assertThat(verdicts(check(racks, inSync, minIsr).survives())).isEqualTo(expected + " no no");
    }

    @Test
    void aCopyOutsideTheIsrIsNoFullProtection() {
        eligible = List.of(1, 2);
        assertThat(verdicts(check("abc", 1, 2).survives())).startsWith("partly partly partly");
        assertThat(verdicts(check("abc", 0, 2).survives())).startsWith("partly partly partly");
    }

    @Test
    void dedicatedVotersMayAllBeInOneRack() {
        voters = Set.of(0, 1, 2);
        assertThat(verdicts(check("abc", 3, 2).survives())).startsWith("yes yes yes");
        voters = Set.of(7, 8, 9);
        assertThat(verdicts(check("abc", 3, 2).survives())).startsWith("yes yes unknown");
    }

    @Test
    void allSevenPointsNeedCopiesAndRecentDrills() {
        assertThat(verdicts(check("abc", 3, 2).checklist())).isEqualTo("partly yes yes yes no no no");
        recorded.setRestorableUntilMs(NOW_MS).getMirrorBuilder().setTimeMs(NOW_MS);
        assertThat(verdicts(check("abc", 3, 2).checklist())).isEqualTo("yes yes yes yes no partly partly");
        var passed = RestoreDrillResult.newBuilder()
                .setPassed(true)
                .setTimeMs(NOW_MS)
                .build();
        recorded.setDrill(passed).setFailoverDrill(passed).setLeaderLossDrill(passed);
        assertThat(verdicts(check("abc", 3, 2).checklist())).isEqualTo("yes yes yes yes yes yes yes");

        recorded.getFailoverDrillBuilder().setTimeMs(1);
        recorded.getLeaderLossDrillBuilder().setPassed(false).setLastPassedMs(7);
        TopicSafety safety = check("abc", 3, 2);
        assertThat(verdicts(safety.checklist())).endsWith("no partly yes");
        assertThat(safety.drills())
                .containsEntry(TopicSafety.Drill.LEADER_LOSS, new TopicSafety.DrillTimes(NOW_MS, 7L));
    }

    @Test
    void aStaleViewIsNamedFirstAndPromisesNothing() {
        hasController = false;
        assertThat(verdicts(check("abc", 3, 2).survives())).startsWith("unknown unknown unknown");
        assertThat(ClusterHealth.problems(quorum(), DescribeClusterResponse.getDefaultInstance(), List.of())
                        .get(0)
                        .summary())
                .startsWith("quorum is down, so this view is stale");
    }
}
