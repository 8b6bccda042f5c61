// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import io.tidemark.client.security.SecretFile;
import io.tidemark.console.schema.internal.RecordDecoder;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The schema registry of the commands that show records. Nothing else can name one. */
public final class RegistryOptions {
    private static final int PORT_MAX = 65_535;

    @Option(
            names = "--schema-registry",
            paramLabel = "URL",
            description = "Show Avro, Protobuf and JSON Schema records as JSON, with the schemas of this registry.")
    private @Nullable String url;

    @Option(
            names = "--schema-registry-credentials",
            paramLabel = "FILE",
            description = "A file that contains USER:PASSWORD for the registry.")
    private @Nullable Path credentials;

    /** Checks the options without contacting the registry. */
    public RecordDecoder decoder() {
        if (url == null && credentials != null) {
            throw CommandException.usage("--schema-registry-credentials needs --schema-registry");
        }
        return url == null
                ? RecordDecoder.NONE
                : RecordDecoder.of(parse(url), credentials == null ? null : read(credentials));
    }

    /** No message repeats the URL, which may hold a password. */
    private static URI parse(String text) {
        String expected =
                "--schema-registry must be one URL such as https://registry.example.net:8081, without a query";
        try {
            URI parsed = new URI(text);
            if (parsed.getRawUserInfo() != null) {
                throw CommandException.usage("--schema-registry must not contain a user or password, which other users"
                        + " could see; pass --schema-registry-credentials");
            } else if (!text.matches("https?://[^?#,]+") || parsed.getHost() == null || parsed.getPort() > PORT_MAX) {
                throw CommandException.usage(expected);
            }
            return parsed;
        } catch (URISyntaxException invalid) {
            throw CommandException.usage(expected);
        }
    }

    private static String read(Path file) {
        try {
            String secret = SecretFile.read(file);
            if (!secret.contains(":")) {
                throw CommandException.usage("--schema-registry-credentials: " + file + " must contain USER:PASSWORD");
            }
            return secret;
        } catch (IOException unreadable) {
            throw CommandException.failed("cannot read --schema-registry-credentials " + file + ": " + unreadable);
        }
    }
}
