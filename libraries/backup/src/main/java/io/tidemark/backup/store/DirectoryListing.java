// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.store;

import io.tidemark.backup.store.ObjectStore.Entry;
import io.tidemark.backup.store.ObjectStore.Page;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.TreeMap;

/** Collects one sorted page of a directory tree, holding no more than that page in memory. */
final class DirectoryListing {
    private final String prefix;
    private final String after;
    private final int limit;
    private final TreeMap<String, Entry> smallest = new TreeMap<>();

    DirectoryListing(String prefix, String after, int limit) {
        this.prefix = prefix;
        this.after = after;
        this.limit = limit;
    }

    Page read(Path root) throws IOException {
        visitChildren(root, "");
        return page();
    }

    /** Like {@link #read}, for the directories in the one that the prefix names. */
    Page readFolders(Path root) throws IOException {
        try (DirectoryStream<Path> children = Files.newDirectoryStream(root.resolve(prefix))) {
            for (Path child : children) {
                String name = String.valueOf(child.getFileName());
                String key = prefix + name + "/";
                if (isListed(name) && key.compareTo(after) > 0 && Files.isDirectory(child)) {
                    add(new Entry(key, 0, 0));
                }
            }
        } catch (NoSuchFileException e) {
            // A directory is created by its first object.
        } catch (DirectoryIteratorException e) {
            throw new IOException(e.getMessage(), e);
        }
        return page();
    }

    private Page page() {
        return new Page(List.copyOf(smallest.values()), smallest.size() < limit ? null : smallest.lastKey());
    }

    /** Hidden names are temporary files, NFS placeholders and snapshots. lost+found comes with a volume. */
    private static boolean isListed(String name) {
        return !name.startsWith(".") && !name.equals("lost+found");
    }

    private void add(Entry entry) {
        smallest.put(entry.key(), entry);
        if (smallest.size() > limit) {
            smallest.pollLastEntry();
        }
    }

    private void visitChildren(Path directory, String keyPrefix) throws IOException {
        try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
            for (Path child : children) {
                String name = String.valueOf(child.getFileName());
                if (isListed(name) && mayContribute(keyPrefix + name)) {
                    visit(child, keyPrefix + name);
                }
            }
        } catch (NoSuchFileException e) {
            // A directory is created by its first object.
        } catch (DirectoryIteratorException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Whether a file with this key, or a directory with this path, can add to the page. This saves most stat calls. */
    private boolean mayContribute(String key) {
        String asDirectory = key + "/";
        return (key.startsWith(prefix) || prefix.startsWith(asDirectory))
                && (asDirectory.compareTo(after) > 0 || after.startsWith(asDirectory))
                && (smallest.size() < limit || key.compareTo(smallest.lastKey()) < 0);
    }

    private void visit(Path path, String key) throws IOException {
        BasicFileAttributes attributes;
        try {
            attributes = Files.readAttributes(path, BasicFileAttributes.class);
        } catch (NoSuchFileException deletedMeanwhile) {
            return;
        }
        if (attributes.isDirectory()) {
            visitChildren(path, key + "/");
        } else if (key.startsWith(prefix) && key.compareTo(after) > 0) {
            add(new Entry(key, attributes.size(), attributes.lastModifiedTime().toMillis()));
        }
    }
}
