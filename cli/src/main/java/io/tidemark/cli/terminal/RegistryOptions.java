// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import io.tidemark.client.security.SecretFile;
import io.tidemark.console.schema.RecordDecoder;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The schema registry of the commands that show records. Nothing else can name one. */
public final class RegistryOptions {
    private static final int PORT_MAX = 65_535;
    private static final int URLS_MAX = 5;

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
        return decoder(false);
    }

    /** Like {@link #decoder}, for people rather than scripts: Protobuf's decimals are numbers. */
    public RecordDecoder displayDecoder() {
        return decoder(true);
    }

    private RecordDecoder decoder(boolean showsDecimals) {
        if (url == null && credentials != null) {
            throw CommandException.usage("--schema-registry-credentials needs --schema-registry");
        }
        return url == null
                ? RecordDecoder.NONE
                : RecordDecoder.of(parseAll(url), credentials == null ? null : read(credentials), showsDecimals);
    }

    private static List<URI> parseAll(String list) {
        String[] each = list.split(",", -1);
        if (each.length > URLS_MAX) {
            throw CommandException.usage("--schema-registry takes at most " + URLS_MAX + " URLs");
        }
        return Stream.of(each).map(String::strip).map(RegistryOptions::parse).toList();
    }

    /** No message repeats the URL, which may hold a password. */
    private static URI parse(String text) {
        String expected =
                "--schema-registry must be a URL such as https://registry.example.net:8081, without a query, or several with commas";
        try {
            // An underscore makes the host unknown to this parser.
            URI parsed = new URI(text.replace('_', 'x'));
            if (parsed.getRawUserInfo() != null) {
                throw CommandException.usage("--schema-registry must not contain a user or password, which other users"
                        + " could see; pass --schema-registry-credentials");
            } else if (!text.matches("https?://[^?#,]+") || parsed.getHost() == null || parsed.getPort() > PORT_MAX) {
                throw CommandException.usage(expected);
            }
            URI given = new URI(text);
            if (given.getHost() == null && text.startsWith("https")) {
                throw CommandException.usage(
                        "--schema-registry: TLS cannot verify a host name with an underscore; use another name of the host");
            }
            return given;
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
            throw CommandException.failed("--schema-registry-credentials: " + unreadable.getMessage());
        }
    }
}
