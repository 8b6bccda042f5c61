// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.record;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.Header;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.text.TextFiles;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.commons.io.ByteOrderMark;

/** Stores lines byte for byte, and warns once if they contain bytes that an editor probably added. */
final class RawLines implements LineFormat {
    private final Terminal terminal;
    private final String topic;
    private final OptionalInt partition;
    private final byte[] separator;
    private final List<Header> headers;
    private boolean warned;

    /** An empty {@code keySeparator} means that lines have no key. Each header is {@code KEY=VALUE}. */
    RawLines(Terminal terminal, String topic, OptionalInt partition, String keySeparator, List<String> headers) {
        this.terminal = terminal;
        this.topic = topic;
        this.partition = partition;
        this.separator = keySeparator.getBytes(StandardCharsets.UTF_8);
        this.headers = headers.stream().map(RawLines::header).toList();
    }

    private static Header header(String text) {
        String[] parts = text.split("=", 2);
        if (parts.length < 2) {
            throw CommandException.usage("--header must be KEY=VALUE, not '" + text + "'");
        }
        return new Header(parts[0], parts[1].getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public ProducerRecord read(byte[] line, long lineNumber) {
        String artifact = warned ? "" : artifact(line, lineNumber == 1);
        if (!artifact.isEmpty()) {
            warned = true;
            terminal.warn("the input " + artifact + " (line " + lineNumber + "); records are stored byte for byte,"
                    + " so convert it to plain UTF-8 with LF line endings if that is not intended");
        }
        KeyedLine keyed = separator.length == 0 ? new KeyedLine(null, line) : KeyedLine.split(line, separator);
        if (keyed == null) {
            throw CommandException.failed(
                    "line " + lineNumber + " has no '" + new String(separator, StandardCharsets.UTF_8) + "'");
        }
        return new ProducerRecord(topic, partition, OptionalLong.empty(), keyed.key(), keyed.value(), headers);
    }

    private static String artifact(byte[] line, boolean isFirst) {
        boolean crlf = line.length > 0 && line[line.length - 1] == '\r';
        Optional<ByteOrderMark> mark = isFirst ? TextFiles.byteOrderMark(line) : Optional.empty();
        if (mark.isPresent()) {
            return "has a " + mark.get().getCharsetName() + " byte order mark (BOM)"
                    + (crlf ? " and CRLF line endings" : "");
        }
        return crlf ? "has CRLF or CR line endings" : "";
    }
}
