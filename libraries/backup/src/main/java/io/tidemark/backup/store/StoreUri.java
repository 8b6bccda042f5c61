// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.store;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** A validated {@code scheme://bucket/prefix?option=value}. Errors never quote a value, which could be a secret. */
public final class StoreUri {
    private static final Pattern BUCKET = Pattern.compile("[A-Za-z0-9][\\w.-]{0,221}");
    private static final int IDLE_SECONDS_MAX = 30;

    private final String scheme;
    private final String bucket;
    private final String prefix;
    private final Map<String, String> options = new HashMap<>();
    private final Map<String, String> environment;
    private final int timeoutSeconds;
    private final int attempts;

    public StoreUri(URI uri, Map<String, String> environment, String... vendorOptions) {
        this.scheme = uri.getScheme().toLowerCase(Locale.ROOT);
        this.environment = environment;
        this.bucket = Objects.requireNonNullElse(uri.getAuthority(), "");
        if (!BUCKET.matcher(bucket).matches() || uri.getRawFragment() != null) {
            throw invalid("expected " + scheme
                    + "://BUCKET/PREFIX. Name a server with ?endpoint=URL, and put credentials in the environment");
        }
        String path = uri.getPath().replaceAll("^/+|/+$", "");
        if (!path.isEmpty()
                && Arrays.stream(path.split("/", -1))
                        .anyMatch(part -> part.matches("\\.{0,2}|(?s).*[\\\\\\p{Cntrl}].*"))) {
            throw invalid("the prefix must not contain empty, '.' or '..' segments, backslashes or control characters");
        }
        this.prefix = path.isEmpty() ? "" : path + "/";
        Set<String> known = new TreeSet<>(List.of("endpoint", "timeout", "attempts"));
        known.addAll(List.of(vendorOptions));
        if (uri.getRawQuery() != null) {
            Arrays.stream(uri.getRawQuery().split("&", -1)).forEach(pair -> addOption(pair, known));
        }
        this.timeoutSeconds = number("timeout", 120, 3600);
        this.attempts = option("attempts").isPresent() ? number("attempts", 1, 100) : 0;
    }

    /**
     * Checks a location of {@code s3}, {@code azure} or {@code gs} and its variables, as far as that needs neither the network nor the
     * vendor's library.
     *
     * @throws IllegalArgumentException if they cannot work
     */
    public static StoreUri of(URI uri, Map<String, String> environment) {
        return switch (uri.getScheme().toLowerCase(Locale.ROOT)) {
            case "s3" -> new StoreUri(uri, environment, "region", "path-style").checkS3();
            case "azure" -> new StoreUri(uri, environment, "account").checkAzure();
            default -> new StoreUri(uri, environment).checkEndpoint();
        };
    }

    private StoreUri checkEndpoint(String... variables) {
        endpoint(variables);
        return this;
    }

    private StoreUri checkS3() {
        flag("path-style", false);
        if (variable("AWS_ACCESS_KEY_ID").isPresent()
                && variable("AWS_SECRET_ACCESS_KEY").isEmpty()) {
            throw invalid("AWS_ACCESS_KEY_ID is set, but AWS_SECRET_ACCESS_KEY is not");
        }
        return checkEndpoint("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
    }

    private StoreUri checkAzure() {
        if (endpoint().isEmpty()
                && (option("account").isPresent()
                        || variable("AZURE_STORAGE_CONNECTION_STRING").isEmpty())) {
            azureAccount();
        }
        return this;
    }

    public String azureAccount() {
        return option("account", "AZURE_STORAGE_ACCOUNT")
                .filter(name -> name.matches("[a-z0-9]{3,24}"))
                .orElseThrow(
                        () -> invalid(
                                "name the storage account (3 to 24 lower-case letters and digits) with ?account=NAME or AZURE_STORAGE_ACCOUNT"));
    }

    public String bucket() {
        return bucket;
    }

    /** Empty, or ends with a slash. */
    public String prefix() {
        return prefix;
    }

    public String location() {
        String root = scheme + "://" + bucket + "/" + prefix;
        return root.substring(0, root.length() - 1);
    }

    /** The deadline of one request. */
    public Duration timeout() {
        return Duration.ofSeconds(timeoutSeconds);
    }

    /** How long to wait for a connection, or for the next byte of a response. */
    public Duration idleTimeout() {
        return Duration.ofSeconds(Math.min(timeoutSeconds, IDLE_SECONDS_MAX));
    }

    /** The attempts per operation, or 0 to retry for a time. */
    public int attempts() {
        return attempts;
    }

    /** The option, or else the first of the environment variables that is set. */
    public Optional<String> option(String name, String... variables) {
        return Optional.ofNullable(options.get(name)).or(() -> variable(variables));
    }

    public Optional<String> variable(String... names) {
        return Arrays.stream(names)
                .map(name -> environment.getOrDefault(name, "").strip())
                .filter(value -> !value.isEmpty())
                .findFirst();
    }

    public boolean flag(String name, boolean defaultValue) {
        String value = option(name).orElse(String.valueOf(defaultValue));
        if (!value.matches("true|false")) {
            throw invalid(name + " must be true or false");
        }
        return Boolean.parseBoolean(value);
    }

    public Optional<URI> endpoint(String... variables) {
        return option("endpoint", variables).map(this::httpUrl);
    }

    public IllegalArgumentException invalid(String reason) {
        return new IllegalArgumentException("Invalid " + scheme + ":// repository: " + reason + ".");
    }

    private URI httpUrl(String text) {
        String expected = "the endpoint must be an http:// or https:// URL without credentials or a query";
        try {
            URI url = new URI(text);
            if (!text.matches("https?://[^/?#@][^?#@]*") || url.getHost() == null || url.getPort() > 65_535) {
                throw invalid(expected);
            }
            return url;
        } catch (URISyntaxException e) {
            throw invalid(expected);
        }
    }

    private void addOption(String pair, Set<String> known) {
        String[] parts = pair.split("=", 2);
        if (!known.contains(parts[0])) {
            throw invalid("unknown option '" + parts[0] + "'. The options are " + String.join(", ", known));
        }
        if (parts.length < 2 || parts[1].isEmpty() || options.containsKey(parts[0])) {
            throw invalid(parts[0] + " needs exactly one value");
        }
        options.put(parts[0], URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
    }

    private int number(String name, int defaultValue, int max) {
        String value = option(name).orElse(String.valueOf(defaultValue));
        if (!value.matches("[1-9][0-9]{0,5}") || Integer.parseInt(value) > max) {
            throw invalid(name + " must be a number from 1 to " + max);
        }
        return Integer.parseInt(value);
    }
}
