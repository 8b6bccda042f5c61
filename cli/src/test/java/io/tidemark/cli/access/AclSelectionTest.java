// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.security.Acls;
import io.tidemark.v1.Acl;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class AclSelectionTest {
    @Test
    void theShortcutsGrantWhatClientsNeed() {
        assertThat(parse("--user a --producer --consumer --topic t --group * --prefixed")
                        .toAcls())
                .map(Acls::describe)
                .containsExactly(
                        "ALLOW User:a READ on TOPIC PREFIXED \"t\" from *",
                                "ALLOW User:a WRITE on TOPIC PREFIXED \"t\" from *",
                        "ALLOW User:a DESCRIBE on TOPIC PREFIXED \"t\" from *",
                                "ALLOW User:a READ on GROUP LITERAL \"*\" from *");
    }

    @Test
    void theProducerShortcutCoversATransactionalId() {
        assertThat(parse("--user a --producer --topic t --transactional-id app- --prefixed")
                        .toAcls())
                .map(Acls::describe)
                .contains(
                        "ALLOW User:a WRITE on TRANSACTIONAL_ID PREFIXED \"app-\" from *",
                        "ALLOW User:a DESCRIBE on TRANSACTIONAL_ID PREFIXED \"app-\" from *");
    }

    @Test
    void kafkasSpellingsAndDistinguishedNamesWork() {
        assertThat(parse("--principal User:CN=a,O=b --operation AlterConfigs --cluster-resource")
                        .toAcls())
                .hasSize(1)
                .isEqualTo(parse("--user CN=a,O=b --operation alter-configs --cluster-resource")
                        .toAcls());
    }

    @Test
    void removalSparesDenialsAndWiderPatternsThatListingShows() {
        for (String added : List.of("--topic t --deny", "--topic *", "--topic t --prefixed")) {
            Acl acl = parse("--user a --operation read " + added).toAcls().get(0);
            assertThat(parse("--topic t").toListing()).anyMatch(filter -> Acls.matches(filter, acl));
            assertThat(parse("--topic t").toRemoval()).noneMatch(filter -> Acls.matches(filter, acl));
            assertThat(parse(added).toRemoval()).anyMatch(filter -> Acls.matches(filter, acl));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "--producer --topic t, pass --user",
        "--user a --topic t, pass --operation",
        "--user a --producer --topic t*, use --prefixed",
        "--user a --producer --topic t --transactional-id app*, use --prefixed",
        "--user a --producer --topic t --group g, no operation for a group",
        "--user a --operation reed --topic t, must be one of",
        "--user a --producer --topic t --host 10.0.0.0/8, one IP address",
        "--user Group:a --producer --topic t, User:"
    })
    void mistakesAreExplained(String options, String reason) {
        assertThatThrownBy(() -> parse(options).toAcls()).hasMessageContaining(reason);
    }

    private static AclSelection parse(String options) {
        return CommandLine.populateCommand(new AclSelection(), options.split(" "));
    }
}
