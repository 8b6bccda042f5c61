// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RpcPermissionsTest {
    private static final Pattern DECLARATION = Pattern.compile("^\\s*(service|rpc)\\s+(\\w+)", Pattern.MULTILINE);

    /** Reads the .proto sources, so that a new service is found without being listed here. */
    @Test
    void everyRpcDeclaresAPermission() throws IOException {
        List<String> rpcs = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of("../../proto/src/main/proto/tidemark/v1"))) {
            for (Path file : files.toList()) {
                String service = "";
                for (MatchResult found :
                        DECLARATION.matcher(Files.readString(file)).results().toList()) {
                    if (found.group(1).equals("service")) {
                        service = found.group(2);
                    } else {
                        rpcs.add("tidemark.v1." + service + "/" + found.group(2));
                    }
                }
            }
        }

        assertThat(rpcs).contains("tidemark.v1.AdminService/CreateTopic", "tidemark.v1.ProduceService/ProduceStream");
        assertThat(rpcs)
                .filteredOn(rpc -> RpcPermissions.of(rpc) == null)
                .as("RPCs missing from RpcPermissions")
                .containsExactlyInAnyOrderElementsOf(RpcPermissions.WITHOUT_ACL);
    }
}
