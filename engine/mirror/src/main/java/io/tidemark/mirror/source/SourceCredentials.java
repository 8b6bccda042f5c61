// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.source;

import io.tidemark.client.metadata.ClientProperties;
import io.tidemark.client.metadata.ClientSecurity;
import io.tidemark.text.HostPort;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The client settings files in a broker's {@code mirror.credentials.dir}, one for each source cluster. A link selects a
 * file by address, and the broker then connects to the file's own servers. A link's creator can therefore neither
 * name a file nor direct its credentials to another host. Thread-safe; every lookup reads the files.
 */
public final class SourceCredentials {
    private static final String SERVERS = "bootstrap.servers";

    private final Optional<Path> directory;

    /** Without a directory, every source is reached in plaintext. */
    public SourceCredentials(Optional<Path> directory) {
        this.directory = directory;
    }

    /**
     * The address and settings to connect with.
     *
     * @throws IllegalArgumentException if the link has security settings, or there is a directory without exactly one file for it
     */
    public SourceAddress resolve(SourceAddress link) {
        link.settings().keySet().stream()
                .filter(ClientSecurity::isSecuritySetting)
                .findFirst()
                .ifPresent(name -> {
                    throw new IllegalArgumentException("a mirror cannot store the setting " + name
                            + "; put it in a file in each broker's mirror.credentials.dir");
                });
        if (directory.isEmpty()) {
            return link;
        }
        SourceAddress file = find(directory.get(), link);
        Map<String, String> settings = new TreeMap<>(link.settings());
        settings.putAll(file.settings());
        return new SourceAddress(file.scheme(), file.servers(), settings);
    }

    private static SourceAddress find(Path directory, SourceAddress link) {
        List<HostPort> wanted = servers(link);
        SortedMap<Path, SourceAddress> matches = new TreeMap<>();
        String skipped = "";
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.properties")) {
            for (Path file : files) {
                try {
                    Map<String, String> settings = ClientProperties.read(file);
                    String servers = Objects.requireNonNullElse(settings.remove(SERVERS), "");
                    SourceAddress listed = SourceAddress.parse(
                            servers.contains("://") ? servers : link.scheme() + "://" + servers, settings);
                    if (listed.scheme().equals(link.scheme()) && !Collections.disjoint(servers(listed), wanted)) {
                        matches.put(file.getFileName(), listed);
                    }
                } catch (IOException e) {
                    skipped = " (" + e.getMessage() + ")";
                } catch (IllegalArgumentException e) {
                    skipped = " (" + file.getFileName() + " has no valid " + SERVERS + ")";
                }
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "cannot list mirror.credentials.dir " + directory + "; check that it exists and is readable", e);
        }
        if (matches.size() > 1) {
            throw new IllegalArgumentException("the files " + matches.keySet() + " in " + directory + " all list "
                    + link + "; keep one for each source");
        }
        if (matches.isEmpty()) {
            // Falling back to plaintext would let anyone on the network act as the source.
            throw new IllegalArgumentException("no .properties file in " + directory + " lists " + link + " in "
                    + SERVERS + skipped + "; add one on every broker");
        }
        return matches.values().iterator().next();
    }

    private static List<HostPort> servers(SourceAddress address) {
        return HostPort.parseList(address.servers().toLowerCase(Locale.ROOT));
    }
}
