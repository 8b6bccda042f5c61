// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.install;

import io.tidemark.backup.format.Sha256;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.PropertiesText;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.pki.PrivateFiles;
import io.tidemark.text.TextFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Compares a bundle with a host's files, and with the digests of the bundle that was installed last, so that no edit is lost.
 *
 * <pre>
 * on the host   in the bundle   outcome
 * missing       any             written
 * unedited      changed         written, or removed if the bundle lacks it
 * edited        unchanged       kept
 * edited        changed         a conflict
 * </pre>
 */
final class InstalledFiles {
    private static final String RECORD = HostFiles.ETC + "installed.properties";
    private static final String NODE = "node";

    private final Machine machine;
    private final Bundle bundle;
    private final Map<String, String> recorded;
    private final List<String> written = new ArrayList<>();
    private final List<String> kept = new ArrayList<>();
    private final List<String> conflicts = new ArrayList<>();
    private final List<String> obsolete = new ArrayList<>();

    /** Changes nothing. */
    InstalledFiles(Machine machine, Bundle bundle) throws IOException {
        this.machine = machine;
        this.bundle = bundle;
        recorded = Files.exists(machine.path(RECORD)) ? TextFiles.readProperties(machine.path(RECORD)) : Map.of();
        for (Map.Entry<String, String> file : bundle.files().entrySet()) {
            String path = file.getKey();
            String present = digestOnHost(path);
            String wanted = digest(file.getValue());
            if (present.equals(wanted)) {
                continue;
            }
            if (present.isEmpty() || present.equals(recorded.get(path))) {
                written.add(path);
            } else if (wanted.equals(recorded.get(path))) {
                kept.add(path);
            } else {
                written.add(path);
                conflicts.add(path);
            }
        }
        for (Map.Entry<String, String> file : recorded.entrySet()) {
            String path = file.getKey();
            if (!path.equals(NODE) && !bundle.files().containsKey(path) && Files.exists(machine.path(path))) {
                obsolete.add(path);
                if (!digestOnHost(path).equals(file.getValue())) {
                    conflicts.add(path);
                }
            }
        }
    }

    /** The node that was installed here, as {@link #apply} recorded it; empty if there was none. */
    String node() {
        return recorded.getOrDefault(NODE, "");
    }

    /** The files that get another content. */
    List<String> written() {
        return written;
    }

    /** The files that only the previous bundle had. */
    List<String> obsolete() {
        return obsolete;
    }

    /** Whether the host's own version of a file stays in force. */
    boolean keeps(String path) {
        return kept.contains(path);
    }

    void requireNoConflict() {
        if (!conflicts.isEmpty()) {
            throw CommandException.failed("the bundle would overwrite what was edited on this host: "
                    + String.join(", ", conflicts) + "; add --replace, which keeps copies, and then repeat the edits");
        }
    }

    /** Writes the files, and last the record. */
    void apply(String node, Terminal terminal) throws IOException {
        for (String path : conflicts) {
            String copy = path + ".before-" + System.currentTimeMillis();
            PrivateFiles.write(machine.path(copy), Files.readAllBytes(machine.path(path)));
            terminal.line("Saved the edited file as " + copy);
        }
        kept.forEach(path -> terminal.line("Kept the edited " + path));
        for (String path : written) {
            write(path, bundle.text(path));
            terminal.line("Wrote " + path);
        }
        for (String path : obsolete) {
            Files.delete(machine.path(path));
            terminal.line("Removed " + path);
        }
        SortedMap<String, String> digests = new TreeMap<>(Map.of(NODE, node));
        for (Map.Entry<String, String> file : bundle.files().entrySet()) {
            digests.put(file.getKey(), digest(file.getValue()));
            // Only systemd reads the backup's environment.
            if (!isPublic(file.getKey()) && !file.getKey().equals(HostFiles.BACKUP_ENVIRONMENT)) {
                machine.require("chown", Installation.OWNER, file.getKey());
            }
        }
        PrivateFiles.write(machine.path(RECORD), PropertiesText.of(digests));
    }

    private void write(String path, String text) throws IOException {
        Path file = machine.path(path);
        createOpenDirectories(Objects.requireNonNull(file.getParent()));
        if (isPublic(path)) {
            PrivateFiles.writePublic(file, text);
        } else {
            PrivateFiles.write(file, text);
        }
    }

    /** The service's user must be able to enter them, whatever the umask. */
    static void createOpenDirectories(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            createOpenDirectories(Objects.requireNonNull(directory.getParent()));
            Files.setPosixFilePermissions(
                    Files.createDirectory(directory), PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }

    private static boolean isPublic(String path) {
        return path.startsWith(HostFiles.UNITS) || path.endsWith(".crt");
    }

    /** Empty for a missing file. */
    private String digestOnHost(String path) throws IOException {
        Path file = machine.path(path);
        return Files.exists(file) ? digest(Files.readAllBytes(file)) : "";
    }

    private static String digest(String text) {
        return digest(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String digest(byte[] content) {
        return Sha256.hex(content, content.length);
    }
}
