// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tier;

import io.tidemark.backup.store.ObjectStore;
import io.tidemark.backup.store.ObjectStores;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Opens the store that {@code remote.log.storage.url} names. */
public final class StoreLocation {
    private static final Pattern CLOUD = Pattern.compile("(?i)(s3|azure|gs):/.*");
    private static final Pattern URI_FORM = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]+:/.*");

    /** Uploads and reads are repeated by their callers, who should not wait for a backup's five minutes of retries. */
    private static final Map<String, String> DEFAULTS = new TreeMap<>(Map.of("attempts", "2", "timeout", "60"));

    private StoreLocation() {}

    /**
     * Opens a store without writing to it. The calling thread keeps the class loader of the cloud libraries as its context.
     *
     * @param environment the variables that hold credentials
     * @throws IllegalArgumentException if the URL or a variable is malformed; the message quotes neither
     */
    public static ObjectStore open(String url, Map<String, String> environment) {
        if (!URI_FORM.matcher(url).matches()) {
            if (!Path.of(url).isAbsolute()) {
                throw new IllegalArgumentException(
                        "Give the absolute path of a directory that all brokers share, or an s3://, azure:// or gs:// URI.");
            }
        } else if (!url.toLowerCase(Locale.ROOT).startsWith("file:")) {
            Thread.currentThread().setContextClassLoader(CloudLibraries.LOADER);
        }
        return ObjectStores.open(withDefaults(url), environment);
    }

    static String withDefaults(String url) {
        String complete = url;
        for (Map.Entry<String, String> option : DEFAULTS.entrySet()) {
            if (CLOUD.matcher(url).matches() && !url.matches(".*[?&]" + option.getKey() + "=.*")) {
                complete += (complete.contains("?") ? "&" : "?") + option.getKey() + "=" + option.getValue();
            }
        }
        return complete;
    }

    /** The distribution's {@code lib/stores}, after the class path. A broker without a cloud store never opens these jars. */
    private static final class CloudLibraries {
        static final ClassLoader LOADER = load();

        private static ClassLoader load() {
            ClassLoader parent = StoreLocation.class.getClassLoader();
            String home = System.getProperty("tidemark.home");
            if (home == null || !Files.isDirectory(Path.of(home, "lib", "stores"))) {
                return parent;
            }
            List<URL> urls = new ArrayList<>();
            try (DirectoryStream<Path> jars = Files.newDirectoryStream(Path.of(home, "lib", "stores"), "*.jar")) {
                for (Path jar : jars) {
                    urls.add(jar.toUri().toURL());
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return new URLClassLoader("stores", urls.toArray(URL[]::new), parent);
        }
    }
}
