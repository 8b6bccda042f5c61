// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.security;

import io.tidemark.text.TextFiles;
import java.io.IOException;
import java.nio.file.Path;

/** A file that holds one password or token. */
public final class SecretFile {
    private SecretFile() {}

    /**
     * Returns the file's only line, without surrounding white space.
     *
     * @throws IOException with a message that names the file and never quotes it
     */
    public static String read(Path file) throws IOException {
        String line = TextFiles.read(file).strip();
        if (line.lines().count() != 1) {
            throw new IOException(file + (line.isEmpty() ? " is empty" : " has several lines")
                    + "; it must contain only the password or token, on one line");
        }
        return line;
    }
}
