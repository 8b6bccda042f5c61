// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.NamedThreads;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The identity provider's public keys. They are fetched on a thread of their own, so a slow provider delays only tokens with an
 * unknown key. A failed fetch keeps the previous keys. Thread-safe.
 */
final class SigningKeys implements AutoCloseable {
    static final long FETCH_GAP_MS = 2_000;
    static final int MAX_BYTES = 256 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(SigningKeys.class);
    private static final int TIMEOUT_MS = 5_000;

    private final URI location;
    private final Clock clock;
    private final ScheduledExecutorService fetcher = new ScheduledThreadPoolExecutor(
            1, new NamedThreads("tidemark-jwks"), new ThreadPoolExecutor.DiscardPolicy());
    private volatile JWKSet current = new JWKSet();
    private @Nullable CompletableFuture<JWKSet> planned;
    private long nextFetchMs;
    private long failures;

    private SigningKeys(URI location, Clock clock) {
        this.location = location;
        this.clock = clock;
        this.nextFetchMs = clock.monotonicMs();
    }

    /** A bad file is a configuration error. An unreachable provider must not keep a node from starting. */
    static SigningKeys open(URI location, long refreshMs, Clock clock) throws IOException {
        SigningKeys keys = new SigningKeys(location, clock);
        if (keys.isFile()) {
            keys.current = keys.read();
        }
        Future<?> unused = keys.fetcher.scheduleWithFixedDelay(
                () -> keys.fetch(new CompletableFuture<>()),
                keys.isFile() ? refreshMs : 0,
                refreshMs,
                TimeUnit.MILLISECONDS);
        return keys;
    }

    JWKSet current() {
        return current;
    }

    /** The result of a fetch that starts after this call, so that a key missing from it is really unknown. Callers share fetches. */
    synchronized CompletableFuture<JWKSet> refresh() {
        if (planned == null) {
            CompletableFuture<JWKSet> next = new CompletableFuture<>();
            planned = next.orTimeout(FETCH_GAP_MS + TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .exceptionally(failure -> {
                        throw LoginException.busy("the node cannot fetch the signing keys of its identity provider");
                    });
            Future<?> unused = fetcher.schedule(
                    () -> fetchPlanned(next), nextFetchMs - clock.monotonicMs(), TimeUnit.MILLISECONDS);
        }
        return planned;
    }

    private void fetchPlanned(CompletableFuture<JWKSet> result) {
        synchronized (this) {
            planned = null;
            nextFetchMs = clock.monotonicMs() + FETCH_GAP_MS;
        }
        fetch(result);
    }

    private void fetch(CompletableFuture<JWKSet> result) {
        try {
            current = read();
            failures = 0;
            result.complete(current);
        } catch (IOException | RuntimeException failed) {
            if (Long.bitCount(++failures) == 1) {
                LOG.warn(
                        "Failed to fetch the JWKS from {} ({} times in a row); keeping {} known keys: {}",
                        location,
                        failures,
                        current.size(),
                        failed.toString());
            }
            result.completeExceptionally(failed);
        }
    }

    private boolean isFile() {
        return "file".equals(location.getScheme());
    }

    private JWKSet read() throws IOException {
        if (isFile()) {
            return parse(Files.newInputStream(Path.of(location)));
        }
        HttpURLConnection connection = (HttpURLConnection) location.toURL().openConnection();
        try {
            connection.setConnectTimeout(TIMEOUT_MS);
            connection.setReadTimeout(TIMEOUT_MS);
            connection.setInstanceFollowRedirects(false);
            connection.setRequestProperty("Accept", "application/jwk-set+json, application/json");
            if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
                throw new IOException("HTTP status " + connection.getResponseCode());
            }
            return parse(connection.getInputStream());
        } finally {
            connection.disconnect();
        }
    }

    private JWKSet parse(InputStream in) throws IOException {
        try (in) {
            long deadlineMs = clock.monotonicMs() + TIMEOUT_MS;
            ByteArrayOutputStream json = new ByteArrayOutputStream();
            byte[] chunk = new byte[8 << 10];
            for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
                json.write(chunk, 0, count);
                if (json.size() > MAX_BYTES || clock.monotonicMs() > deadlineMs) {
                    throw new IOException("the JWKS exceeds " + MAX_BYTES + " bytes or " + TIMEOUT_MS + " ms");
                }
            }
            return usableKeys(json.toString(UTF_8));
        } catch (ParseException | RuntimeException malformed) {
            throw new IOException("the content is not a JSON Web Key Set", malformed);
        }
    }

    /** Skips keys that cannot be parsed (RFC 7517, section 5), so that one of them does not block a rotation. */
    private JWKSet usableKeys(String json) throws ParseException {
        List<JWK> keys = new ArrayList<>();
        List<Object> entries =
                Objects.requireNonNull(JSONObjectUtils.getJSONArray(JSONObjectUtils.parse(json), "keys"));
        for (Object entry : entries) {
            try {
                keys.add(JWK.parse(JSONObjectUtils.getJSONObject(Map.of("key", entry), "key")));
            } catch (ParseException | RuntimeException unusable) {
                LOG.debug("Skipping a key of the JWKS from {}", location, unusable);
            }
        }
        if (keys.isEmpty() && !entries.isEmpty()) {
            throw new ParseException("none of its keys is usable", 0);
        }
        return new JWKSet(keys).toPublicJWKSet();
    }

    @Override
    public void close() {
        fetcher.shutdownNow();
    }
}
