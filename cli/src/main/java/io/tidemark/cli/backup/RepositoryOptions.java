// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.backup;

import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.ObjectStores;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Profile;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.text.TextFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Which repository a command uses. The passphrase is never an argument, since other users can list those. */
public final class RepositoryOptions {
    /** The environment variable with the passphrase. */
    public static final String PASSPHRASE_VARIABLE = "TIDEMARK_BACKUP_PASSPHRASE";

    @Option(
            names = "--repo",
            required = true,
            paramLabel = "URI",
            description = "The repository: a directory, or an s3://, azure:// or gs:// URI.")
    private String location = "";

    @Option(
            names = "--passphrase-file",
            paramLabel = "FILE",
            description = "A file with the passphrase of an encrypted repository, on one line. Default: the value of $$"
                    + PASSPHRASE_VARIABLE + ", otherwise that of the --profile for its own repository.")
    private @Nullable Path passphraseFile;

    @Spec
    private @Nullable CommandSpec spec;

    /** Cached because the file may be a pipe, which can be read only once. */
    private @Nullable String passphrase;

    /** Opens the store. The caller closes it. */
    public ObjectStore openStore() {
        try {
            return ObjectStores.open(location);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage(String.valueOf(e.getMessage()));
        }
    }

    /** Like {@link #openStore()}, and warns while the store keeps failing. */
    ObjectStore openStore(Terminal terminal) {
        ObjectStore store = openStore();
        store.onRetry(terminal::warn);
        return store;
    }

    /** The passphrase without surrounding white space, or null if none was given. */
    public @Nullable String passphrase() {
        if (passphrase == null) {
            passphrase = passphraseFile == null ? fromEnvironment() : fromFile(passphraseFile);
        }
        if (passphrase == null) {
            passphrase = fromProfile();
        }
        return passphrase;
    }

    /** Another repository must not be encrypted with it by surprise. */
    private @Nullable String fromProfile() {
        String name = spec == null ? null : spec.commandLine().getParseResult().matchedOptionValue("--profile", null);
        if (name == null) {
            return null;
        }
        Profile profile = Profile.named(name, System.getenv());
        return Files.exists(profile.repositoryFile())
                        && withoutOptions(fromFile(profile.repositoryFile())).equals(withoutOptions(location))
                ? fromFile(profile.passphraseFile())
                : null;
    }

    /** A location without the options of its URI, and without a final slash. */
    public static String withoutOptions(String location) {
        return location.replaceFirst("(?s)/*(\\?.*)?$", "");
    }

    private static @Nullable String fromEnvironment() {
        String value = System.getenv(PASSPHRASE_VARIABLE);
        if (value != null && value.indexOf('\uFFFD') >= 0) {
            throw CommandException.usage(
                    PASSPHRASE_VARIABLE + " has characters that this locale cannot decode; use --passphrase-file");
        }
        return value == null ? null : oneLine(value, PASSPHRASE_VARIABLE);
    }

    /** The only line of a file, without surrounding white space. */
    public static String fromFile(Path file) {
        try {
            return oneLine(TextFiles.read(file), file.toString());
        } catch (IOException e) {
            throw CommandException.usage(String.valueOf(e.getMessage()));
        }
    }

    private static String oneLine(String text, String origin) {
        String line = text.strip();
        if (line.lines().count() != 1) {
            throw CommandException.usage(origin + (line.isEmpty() ? " is empty" : " has several lines")
                    + "; it must contain only the passphrase, on one line");
        }
        return line;
    }
}
