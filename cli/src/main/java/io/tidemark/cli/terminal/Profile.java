// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.terminal;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * A named cluster: either one file of client settings, or the directory that {@code cluster init} writes.
 *
 * @param parent the directory of all profiles
 * @param name the value of {@code --profile}
 */
public record Profile(Path parent, String name) {
    static final String SUFFIX = ".properties";

    /** The profile of this name, which need not exist. */
    public static Profile named(String name, Map<String, String> environment) {
        if (!name.matches("\\w[\\w.-]{0,99}")) {
            throw CommandException.usage("a profile must be a name of letters, digits, '.', '_' and '-', not \"" + name
                    + "\"; to connect with a file, use --client-config-file");
        }
        String configured = environment.getOrDefault("XDG_CONFIG_HOME", "");
        String home = environment.getOrDefault("HOME", "");
        Path base = configured.isEmpty()
                ? Path.of(home.isEmpty() ? System.getProperty("user.home") : home, ".config")
                : Path.of(configured);
        return new Profile(base.toAbsolutePath().resolve("tidemark").resolve("profiles"), name);
    }

    /** The profile as one file. */
    public Path file() {
        return parent.resolve(name + SUFFIX);
    }

    /** The profile as a directory. */
    public Path directory() {
        return parent.resolve(name);
    }

    /** The location of the cluster's backup. */
    public Path repositoryFile() {
        return directory().resolve("backup.repository");
    }

    /** The passphrase of that backup. */
    public Path passphraseFile() {
        return directory().resolve("backup.passphrase");
    }

    Path clientFile() {
        Path inDirectory = directory().resolve("client" + SUFFIX);
        return Files.notExists(file()) && Files.exists(inDirectory) ? inDirectory : file();
    }
}
