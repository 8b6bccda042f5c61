// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.v1.GroupConfigRecord;
import io.tidemark.v1.ListGroupConfigsResponse;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorSpec;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class GroupConfigSyncTest {
    private static final String RESET = "share.auto.offset.reset";
    private static final MirrorLink LINK = MirrorLink.newBuilder()
            .setSpec(
                    MirrorSpec.newBuilder().setName("east").addGroups("workers").addTopics("dlq.jobs"))
            .build();

    private final ListGroupConfigsResponse.Builder source =
            ListGroupConfigsResponse.newBuilder().setSupported(true);
    private final Map<String, GroupConfigRecord> local = new TreeMap<>();

    private static GroupConfigRecord row(String groupId, String reset, String mirror) {
        return GroupConfigRecord.newBuilder()
                .setGroupId(groupId)
                .putConfigs(RESET, reset)
                .setMirror(mirror)
                .build();
    }

    private List<Map<String, String>> copied(boolean isFollowed, boolean isUnused) {
        return new GroupConfigSync(
                        LINK, source.build(), local, isFollowed ? Set.of("workers") : Set.of(), any -> isUnused, true)
                .changes().stream()
                        .map(change -> change.getSet().getConfigsMap())
                        .toList();
    }

    @Test
    void deadLettersWithoutAnAuthorGoOnlyToATopicOfTheLink() {
        String name = "errors.deadletterqueue.topic.name";
        GroupConfigRecord.Builder row = source.addGroupsBuilder().mergeFrom(row("workers", "earliest", ""));

        row.putConfigs(name, "dlq.jobs");
        assertThat(copied(true, true).get(0)).containsKey(name);
        row.putConfigs(name, "dlq.local");
        assertThat(copied(true, true).get(0)).containsOnlyKeys(RESET);
        row.addDeadLetterAuthorsBuilder().setUser("alice");
        assertThat(copied(true, true).get(0)).containsKey(name);
    }

    @Test
    void aCopyKeepsItsAuthorsAsProvisionalOnes() {
        source.addGroupsBuilder()
                .setGroupId("workers")
                .putConfigs("errors.deadletterqueue.topic.name", "dlq.jobs")
                .addDeadLetterAuthorsBuilder()
                .setUser("alice");

        GroupConfigRecord copy = new GroupConfigSync(LINK, source.build(), local, Set.of(), any -> true, true)
                .changes()
                .get(0)
                .getSet();
        local.put("workers", copy);

        assertThat(copy.getDeadLetterAuthorsList())
                .singleElement()
                .matches(author -> author.getUser().equals("alice") && author.getProvisional());
        assertThat(copied(true, true)).isEmpty();
    }

    @Test
    void configsThatPrecedeTheirGroupAreCopiedUnlessItIsUsedHere() {
        source.addGroups(row("workers", "earliest", "")).addGroups(row("unselected", "latest", ""));

        assertThat(copied(false, true)).containsExactly(Map.of(RESET, "earliest"));
        assertThat(copied(false, false)).isEmpty();
    }

    @Test
    void localConfigsYieldOnlyWithTheOffsetsAndAnotherLinksNever() {
        source.addGroups(row("workers", "earliest", ""));
        local.put("workers", row("workers", "latest", ""));
        assertThat(copied(false, true)).isEmpty();
        assertThat(copied(true, true)).hasSize(1);

        local.put("workers", row("workers", "latest", "north"));
        assertThat(copied(true, true)).isEmpty();
    }

    @Test
    void aReversedLinkTakesOverEqualConfigsOnce() {
        source.addGroups(row("workers", "earliest", "east"));
        local.put("workers", row("workers", "earliest", ""));
        assertThat(copied(true, true)).hasSize(1);

        local.put("workers", row("workers", "earliest", "east"));
        assertThat(copied(true, true)).isEmpty();
    }

    @Test
    void aCopyIsRemovedOnlyIfTheSourceConfirmsThat() {
        local.put("workers", row("workers", "earliest", "east"));
        assertThat(copied(false, true)).containsExactly(Map.of());

        source.setMayHideGroups(true);
        assertThat(copied(false, true)).isEmpty();
        source.addHiddenGroupIds("workers");
        assertThat(copied(true, true)).isEmpty();
        source.clear();
        assertThat(copied(true, true)).isEmpty();
    }

    @Test
    void anUnknownConfigIsReportedAndTheOthersAreCopied() {
        source.addGroups(row("workers", "earliest", "").toBuilder().putConfigs("share.future", "1"));

        assertThat(copied(true, true)).containsExactly(Map.of(RESET, "earliest"));
        assertThat(new GroupConfigSync(LINK, source.build(), local, Set.of(), any -> true, true).problems())
                .containsOnlyKeys("workers");
    }
}
