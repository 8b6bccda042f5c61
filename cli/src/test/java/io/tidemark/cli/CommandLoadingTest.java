// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Terminal;
import java.io.ByteArrayOutputStream;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CommandLoadingTest {
    private static Set<String> registeredFor(String... words) {
        Terminal terminal = new Terminal(new ByteArrayOutputStream(), new ByteArrayOutputStream(), false, false);
        return TidemarkCommand.commandLine(new Session(terminal, new NetworkClients()), words)
                .getSubcommands()
                .keySet();
    }

    @Test
    void aCommandIsRegisteredAloneUnlessItDescribesOrRunsTheOthers() {
        Set<String> all = registeredFor();
        Set<String> usingAll = Set.of("completion", "reference", "rehearse");
        assertThat(all).containsAll(usingAll).contains("backup");
        for (String name : all) {
            assertThat(registeredFor(name)).isEqualTo(usingAll.contains(name) ? all : Set.of(name));
        }
    }

    @Test
    void helpAndMistypedNamesSeeEveryCommand() {
        assertThat(registeredFor("--help")).isEqualTo(registeredFor());
        assertThat(registeredFor("topics")).isEqualTo(registeredFor());
    }
}
