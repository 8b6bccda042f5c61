// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.metadata.ratis.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Volumes and addresses as hosts provide them. */
class HostConditionsTest {
    private final List<Integer> ports = FreePorts.take(3);

    @TempDir
    private Path directory = Path.of(".");

    @ParameterizedTest
    @ValueSource(strings = {".snapshot", ".snapshots", "~snapshot", ".zfs", "@eaDir"})
    void aFilersOwnDirectoryLeavesAVolumeEmpty(String name) throws Exception {
        Path own = Files.createDirectories(directory.resolve(name).resolve("hourly.0"));

        assertThat(DataDirectory.open(config(Map.of())).clusterId()).isEqualTo("alone");
        assertThat(own).isEmptyDirectory();
    }

    /** The unknown host is an address with a missing interface, so that no name server is asked. */
    @ParameterizedTest
    @CsvSource({
        "listeners, [fe80::1%absent0], unknown host",
        "metrics.listener, [fe80::1%absent0], unknown host",
        "controller.listener, [fe80::1%absent0], unknown host",
        "controller.listener, 192.0.2.1, another machine's address"
    })
    void anAddressThatCannotBeBoundNamesItsSettingAndTheCause(String setting, String host, String cause)
            throws Exception {
        NodeConfig config = config(Map.of(
                setting,
                host + ":" + ports.get(2),
                "advertised.listeners",
                "127.0.0.1:" + ports.get(0),
                "insecure",
                "true"));

        assertThatThrownBy(() -> Node.start(config, (reason, failure) -> {}))
                .isInstanceOf(StartupException.class)
                .hasMessageContainingAll("(" + cause + ")", "set " + setting + " to")
                .hasMessageNotContaining("format");
    }

    private NodeConfig config(Map<String, String> more) throws ConfigException {
        Map<String, String> all = new HashMap<>(Map.of("format.if.empty", "true", "cluster.id", "alone"));
        all.putAll(more);
        return LoneNode.config(directory, ports, all);
    }
}
