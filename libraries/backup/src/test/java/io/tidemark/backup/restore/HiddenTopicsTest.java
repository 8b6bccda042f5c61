// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.backup.restore.plan.RestoreOptions;
import io.tidemark.backup.run.BackupListener;
import io.tidemark.backup.run.BackupOptions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HiddenTopicsTest implements BackupListener {
    private final SourceModel source = new SourceModel(1);
    private final SourceModel.Topic orders = source.create("orders", 1);
    private final List<String> warnings = new ArrayList<>();
    private final List<String> omissions = new ArrayList<>();

    @Override
    public void onWarning(String message) {
        warnings.add(message);
    }

    @Override
    public void onOmission(String message) {
        omissions.add(message);
    }

    private void backUp() {
        source.backUp(BackupOptions.defaults().withListener(this));
    }

    private void replaceOrders() {
        orders.name = "orders.replaced-" + orders.id.toString().substring(0, 8);
        source.create("orders", 1);
    }

    @Test
    void aReplacedTopicThatTheUserCannotSeeIsAnOmissionOfEveryRunUntilAccessIsGranted() {
        source.hides = name -> name.startsWith("orders.");
        backUp();
        replaceOrders();

        for (int run = 0; run < 3; run++) {
            backUp();
            assertThat(omissions).singleElement().asString().contains("counts as deleted", "orders.replaced-");
            omissions.clear();
        }
        source.hides = name -> false;
        backUp();

        assertThat(omissions).isEmpty();
        assertThat(source.repository().catalog().topic(orders.id).orElseThrow().isActive())
                .isTrue();
    }

    @Test
    void aTopicThatWasDeletedAndCreatedAgainIsNoOmission() {
        source.revealsIds = true;
        source.hides = name -> name.startsWith("orders.");
        backUp();
        orders.delete();
        source.create("orders", 1);

        backUp();
        backUp();

        assertThat(omissions).isEmpty();
    }

    @Test
    void aTopicThatWasRestoredAfterTheBackupSawItsDeletionIsNoOmission() {
        source.hides = name -> name.startsWith("orders.");
        backUp();
        source.create("payments", 1);
        orders.delete();
        backUp();
        source.create("orders", 1);

        backUp();
        backUp();

        assertThat(omissions).isEmpty();
    }

    @Test
    void aTopicThatStillExistsOutOfSightIsAnOmissionUntilItIsDeleted() {
        source.revealsIds = true;
        source.hides = name -> name.equals("archive") || name.length() > 30;
        source.create("payments", 1);
        backUp();
        orders.name = "archive";
        backUp();
        backUp();
        assertThat(omissions).hasSize(2).allMatch(line -> line.contains("orders"));

        orders.delete();
        backUp();

        assertThat(omissions).hasSize(2);
    }

    @Test
    void aUserWhoSeesNoTopicGetsAnOmissionAndAnEmptyClusterDoesNot() {
        orders.delete();
        backUp();
        assertThat(omissions).isEmpty();

        source.create("payments", 1);
        source.hides = name -> !name.startsWith("__");
        backUp();

        assertThat(omissions).singleElement().asString().contains("sees no topic");
    }

    @Test
    void aReplacedTopicWhoseNameWasShortenedIsReportedToo() {
        String name = "o".repeat(249);
        orders.name = name;
        source.hides = other -> !other.startsWith(name) && !other.startsWith("__");
        backUp();
        orders.name = "o".repeat(231) + ".replaced-" + orders.id.toString().substring(0, 8);
        source.create(name, 1);

        backUp();

        assertThat(omissions).singleElement().asString().contains(orders.name);
    }

    @Test
    void anotherRenameOutOfSightGivesAWarning() {
        source.hides = name -> !name.startsWith("orders") && !name.startsWith("__");
        backUp();
        orders.name = "archive";

        backUp();

        assertThat(warnings).singleElement().asString().contains("may have been renamed");
        assertThat(omissions).isEmpty();
    }

    @Test
    void aUserWhoSeesTheReplacedTopicGetsNoReport() {
        backUp();
        replaceOrders();

        backUp();

        assertThat(warnings).isEmpty();
        assertThat(omissions).isEmpty();
    }

    @Test
    void aDrillWarnsUntilTheRepositoryHasGroupOffsets() {
        source.hidesGroups = true;
        backUp();
        assertThat(drillWarnings()).singleElement().asString().contains("no group offsets");

        source.hidesGroups = false;
        backUp();

        assertThat(drillWarnings()).noneMatch(warning -> warning.contains("no group offsets"));
    }

    private List<String> drillWarnings() {
        RestoreDrill drill = new RestoreDrill(source.repository(), new TargetModel());
        drill.run(RestoreOptions.defaults(), RestoreProgress.NONE);
        return drill.warnings().stream()
                .filter(warning -> !warning.startsWith("The backup knows the retractions of"))
                .toList();
    }
}
