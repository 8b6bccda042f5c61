// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import io.tidemark.v1.Acks;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Settings of a client by Kafka's names, checked at construction: an unknown key or an illegal value is an {@link
 * IllegalArgumentException} that names it. {@code bootstrap.servers} is the only mandatory one; {@link ClientKeys} lists
 * and documents all.
 *
 * @param values values by key as given
 * @param tokenSupplier see {@link #withTokenSupplier}; null if there is none
 */
public record ClientConfig(
        Map<String, String> values, @Nullable Supplier<String> tokenSupplier) {
    private static final int MAX_IDEMPOTENT_IN_FLIGHT = 5;

    public ClientConfig {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
        List<String> problems = ClientKeys.SETTINGS.problems(values);
        if (!problems.isEmpty()) {
            throw new IllegalArgumentException(String.join("\n", problems));
        }
        if (!values.containsKey(ClientKeys.BOOTSTRAP_SERVERS.name())) {
            throw new IllegalArgumentException("bootstrap.servers is not set: name at least one node as HOST:PORT");
        }
        checkIdempotence(values);
    }

    /** Settings without a token supplier. */
    public ClientConfig(Map<String, String> values) {
        this(values, null);
    }

    /** Default settings with the given bootstrap servers, as comma-separated host:port pairs. */
    public static ClientConfig of(String bootstrapServers) {
        return new ClientConfig(Map.of(ClientKeys.BOOTSTRAP_SERVERS.name(), bootstrapServers));
    }

    /** Returns a copy with one setting added or replaced. */
    public ClientConfig with(String key, String value) {
        Map<String, String> more = new TreeMap<>(values);
        more.put(key, value);
        return new ClientConfig(more, tokenSupplier);
    }

    /**
     * Returns a copy that logs in with the supplier's OIDC tokens. Each client calls it on a background thread about once a
     * second while it sends requests, so it should cache a token until shortly before it expires. It may block for ten
     * seconds. If it fails, the previous token stays in use.
     */
    public ClientConfig withTokenSupplier(Supplier<String> supplier) {
        return new ClientConfig(values, supplier);
    }

    /** Hides passwords and tokens. */
    @Override
    public String toString() {
        Map<String, String> shown = new TreeMap<>(values);
        shown.replaceAll((name, value) -> ClientSecurity.isSecret(name) ? "[hidden]" : value);
        return "ClientConfig[values=" + shown + "]";
    }

    /** The value of a setting, or its default. */
    public <T> T get(ConfigKey<T> key) {
        return valueIn(values, key);
    }

    /** Whether writes are idempotent: {@code enable.idempotence} if it is set, otherwise true for acks=all. */
    public boolean idempotence() {
        boolean isExplicit = values.containsKey(ClientKeys.ENABLE_IDEMPOTENCE.name());
        return isExplicit ? get(ClientKeys.ENABLE_IDEMPOTENCE) : get(ClientKeys.ACKS) == Acks.ACKS_ALL;
    }

    private static <T> T valueIn(Map<String, String> values, ConfigKey<T> key) {
        String text = values.get(key.name());
        return key.parse(text == null ? Objects.requireNonNull(key.defaultText()) : text);
    }

    private static void checkIdempotence(Map<String, String> values) {
        boolean isExplicit = values.containsKey(ClientKeys.ENABLE_IDEMPOTENCE.name());
        boolean isAcksAll = valueIn(values, ClientKeys.ACKS) == Acks.ACKS_ALL;
        boolean isOn = isExplicit ? valueIn(values, ClientKeys.ENABLE_IDEMPOTENCE) : isAcksAll;
        if (isOn && !isAcksAll) {
            throw new IllegalArgumentException("enable.idempotence=true needs acks=all: set acks=all or turn it off");
        }
        if (isOn && valueIn(values, ClientKeys.MAX_IN_FLIGHT) > MAX_IDEMPOTENT_IN_FLIGHT) {
            throw new IllegalArgumentException("max.in.flight.requests.per.connection must be at most "
                    + MAX_IDEMPOTENT_IN_FLIGHT + " with idempotence: lower it or set enable.idempotence=false");
        }
    }
}
