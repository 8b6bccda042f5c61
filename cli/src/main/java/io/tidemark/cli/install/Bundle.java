// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.install;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.pki.PrivateFiles;
import io.tidemark.text.TextFiles;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * The files of one host, stored as a zip file.
 *
 * @param repository the location of the backup, or empty if another host runs it
 * @param files their texts by absolute path
 */
record Bundle(String repository, SortedMap<String, String> files) {
    /** The last entry, so that a truncated file lacks it. A later format gets another name. */
    private static final String END = "/repository";

    private static final int FILES_MAX = 64;
    private static final Pattern INSTALLABLE = Pattern.compile(
            "/etc/tidemark/(certs/)?[\\w-]+\\.\\w+|/etc/systemd/system/tidemark[\\w-]*\\.(service|timer)");

    void write(Path file) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes, UTF_8)) {
            for (Map.Entry<String, String> each : files.entrySet()) {
                add(zip, each.getKey(), each.getValue());
            }
            add(zip, END, repository);
        }
        PrivateFiles.write(file, bytes.toByteArray());
    }

    private static void add(ZipOutputStream zip, String path, String text) throws IOException {
        zip.putNextEntry(new ZipEntry(path.substring(1)));
        zip.write(text.getBytes(UTF_8));
    }

    static Bundle read(Path file) throws IOException {
        SortedMap<String, String> files = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(TextFiles.open(file), UTF_8)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                String path = "/" + entry.getName();
                byte[] content = zip.readNBytes(TextFiles.MAX_BYTES);
                if (path.equals(END) && files.containsKey(HostFiles.CONFIG)) {
                    return new Bundle(new String(content, UTF_8), files);
                }
                if (!INSTALLABLE.matcher(path).matches() || zip.read() >= 0 || files.size() == FILES_MAX) {
                    break;
                }
                files.put(path, new String(content, UTF_8));
            }
        } catch (ZipException | EOFException | IllegalArgumentException corrupt) {
            throw invalid(file);
        }
        throw invalid(file);
    }

    private static CommandException invalid(Path file) {
        return CommandException.usage(file + " is not an intact bundle of this release: copy the host's file from"
                + " 'tidemark cluster init' again, unchanged");
    }

    String text(String path) {
        return Objects.requireNonNull(files.get(path));
    }

    boolean hasBackup() {
        return !repository.isEmpty();
    }

    @Override
    public String toString() {
        return "a bundle of " + files.keySet();
    }
}
