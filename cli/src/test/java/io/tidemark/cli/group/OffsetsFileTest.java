// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.terminal.CommandException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OffsetsFileTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "orders,0,5\norders,1,6",
                "\uFEFForders,0,5\r\n\r\norders,1,6\r\n",
                "orders, 0, 5\n \"orders\" , \"1\",6,\n,,\n",
                "topic,partition,offset,note\norders,0,5.0,\"a, b\"\norders,1,6,",
                "sep=;\nTopic;Partition;Offset\norders;0;5\norders;1;6",
                "audit,orders,0,5\nbilling,orders,0,9\nbilling,orders,2,9\naudit,orders,1,6",
                "TOPIC,GROUP,PARTITION,OFFSET\norders,audit,0,5\norders,billing,2,9\norders,audit,1,6",
                "# a, b\norders\t0\t5\norders\t1\t6",
                "Export,,\n\noffset,topic,partition\n5,orders,0\n6,orders,1"
            })
    void usualFormsGiveTheSameOffsets(String text, @TempDir Path directory) throws IOException {
        assertThat(OffsetsFile.read(Files.writeString(directory.resolve("f"), text), "audit")
                        .entrySet())
                .extracting(entry -> entry.getKey() + "@" + entry.getValue().offset())
                .containsExactly("orders-0@5", "orders-1@6");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "t,1,1,200",
                "t,1,1.200",
                "t,1,1.000",
                "t,1,\"1,200\"",
                "t,1,-1",
                "t,1",
                "t,,5",
                "t,4294967297,5",
                "t,0,6",
                "t,1,\"5"
            })
    void ambiguousRowsAreRejectedWithTheirLine(String row, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("f"), "t,0,5\n\n" + row + "\n");

        assertThatThrownBy(() -> OffsetsFile.read(file, "audit"))
                .isInstanceOf(CommandException.class)
                .hasMessageContaining("line 3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"billing,orders,0,5", "orders,1,1,200"})
    void aFileOfOtherGroupsIsRejected(String text, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("f"), text);

        assertThatThrownBy(() -> OffsetsFile.read(file, "audit")).hasMessageContaining("none is of audit");
    }
}
