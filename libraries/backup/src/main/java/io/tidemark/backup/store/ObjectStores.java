// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.store;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Opens a store by its location. */
public final class ObjectStores {
    // One slash is enough: a mistyped "s3:/bucket" must not become a local directory.
    private static final Pattern SCHEME = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]+):/");
    private static final Pattern REMOTE = Pattern.compile("[^/]*:|\\\\|(?i:s3|gs|azure|https?)//");
    private static final Pattern UNEXPANDED = Pattern.compile("[~$%'\"\\s]");
    private static final Set<String> CLOUD_SCHEMES = Set.of("s3", "azure", "gs");

    private ObjectStores() {}

    /** Opens a store with the credentials of this process. See {@link #open(String, Map)}. */
    public static ObjectStore open(String location) {
        return open(location, System.getenv());
    }

    /**
     * Opens a store. Nothing is created until the first write.
     *
     * @param location a path, or a {@code file:}, {@code s3:}, {@code azure:} or {@code gs:} URI
     * @param environment variables, such as {@code AWS_ACCESS_KEY_ID}, that take precedence over the vendor's default
     *     credential chain
     * @throws IllegalArgumentException if the location is malformed or no provider supports its scheme
     */
    public static ObjectStore open(String location, Map<String, String> environment) {
        if (location.isBlank()) {
            throw new IllegalArgumentException("The repository location is empty. Give a directory or a URI.");
        }
        Matcher prefix = SCHEME.matcher(location);
        if (!prefix.lookingAt()) {
            return directory(location);
        }
        String scheme = prefix.group(1).toLowerCase(Locale.ROOT);
        URI uri = parse(location);
        if (scheme.equals("file")) {
            if (uri.getRawAuthority() != null || uri.getRawQuery() != null || uri.getRawFragment() != null) {
                throw new IllegalArgumentException("A file URI has no host or options. Use file:///PATH or a path.");
            }
            return new DirectoryStore(Path.of(uri));
        }
        for (StoreProvider provider : ServiceLoader.load(StoreProvider.class)) {
            if (provider.scheme().equals(scheme)) {
                return provider.open(uri, environment);
            }
        }
        throw new IllegalArgumentException(
                CLOUD_SCHEMES.contains(scheme)
                        ? "The " + scheme
                                + ":// store is not installed. Put tidemark-backup-stores and its dependencies"
                                + " (lib/stores in the distribution) on the class path."
                        : "Unknown repository scheme '" + scheme + "'. Use a directory, s3://, azure:// or gs://.");
    }

    /** Fails like {@link #open(String, Map)} for a cloud location that is malformed, but loads no provider and contacts nothing. */
    public static void checkCloud(String location, Map<String, String> environment) {
        StoreUri.of(parse(location), environment);
    }

    private static ObjectStore directory(String location) {
        Path path = Path.of(location);
        // The location is not quoted, as it may contain a secret.
        if (!path.isAbsolute() && REMOTE.matcher(location).lookingAt()) {
            throw new IllegalArgumentException(
                    "The repository location looks like a remote address, but is not a supported one."
                            + " Use s3://BUCKET/PREFIX, with ?endpoint=URL for another server, azure://, gs:// or a mounted directory."
                            + " For a local directory of this name, begin it with ./");
        }
        if (UNEXPANDED.matcher(location).lookingAt()) {
            throw new IllegalArgumentException(
                    "The repository location begins with a ~, a variable, a quote or a space"
                            + " that no shell has replaced. Give the full path. For a local directory of this name, begin it with ./");
        }
        return new DirectoryStore(path);
    }

    private static URI parse(String location) {
        try {
            return new URI(location);
        } catch (URISyntaxException e) {
            // Neither the URI nor the exception that quotes it is passed on, as it may contain a secret.
            throw new IllegalArgumentException("Invalid repository URI: " + e.getReason() + " at index " + e.getIndex()
                    + ". Use SCHEME://BUCKET/PREFIX, and percent-encode special characters.");
        }
    }
}
