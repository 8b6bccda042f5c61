// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import io.grpc.CallCredentials;
import io.grpc.ChannelCredentials;
import io.grpc.CompositeChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.netty.NettySslContextChannelCredentials;
import io.tidemark.client.security.AuthorizationHeader;
import io.tidemark.client.security.SecretFile;
import io.tidemark.tls.ClientTls;
import io.tidemark.tls.StorePasswords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Interprets the security settings. They are checked together when a client is created, not in {@link ClientConfig},
 * because {@link ClientConfig#with} adds them one at a time.
 */
public final class ClientSecurity {
    private final ClientConfig config;

    /** Throws {@link IllegalArgumentException} if the settings contradict each other. Reads no file. */
    public ClientSecurity(ClientConfig config) {
        this.config = config;
        long secrets = Stream.of(
                                ClientKeys.SASL_PASSWORD,
                                ClientKeys.SASL_PASSWORD_FILE,
                                ClientKeys.SASL_TOKEN,
                                ClientKeys.SASL_TOKEN_FILE)
                        .filter(this::has)
                        .count()
                + (config.tokenSupplier() == null ? 0 : 1);
        require(
                secrets <= 1,
                "set only one of sasl.password, sasl.password.file, sasl.oauthbearer.token, sasl.oauthbearer.token.file and a token supplier");
        require(
                has(ClientKeys.SASL_USERNAME) == hasPassword(),
                "a password login needs sasl.username and either sasl.password or sasl.password.file");
        require(
                !config.get(ClientKeys.SASL_USERNAME).contains(":"),
                "sasl.username must not contain a colon; give the name without \"User:\"");
        require(
                secrets == 0 || usesTls(),
                "passwords and tokens are sent only over TLS; set security.protocol=SASL_SSL");
        require(
                secrets == 1 || !config.get(ClientKeys.SECURITY_PROTOCOL).equals("SASL_SSL"),
                "security.protocol=SASL_SSL needs sasl.username and a password, or a token");
        String mechanism = config.get(ClientKeys.SASL_MECHANISM);
        boolean needsToken = mechanism.equals("OAUTHBEARER");
        require(
                mechanism.isEmpty() || (needsToken ? hasToken() : hasPassword()),
                "sasl.mechanism=" + mechanism + " needs " + (needsToken ? "a token" : "sasl.username and a password"));
        require(
                has(ClientKeys.SSL_CERTIFICATE) || !has(ClientKeys.SSL_KEY),
                "ssl.key.location needs ssl.certificate.location");
    }

    /** Whether a setting concerns TLS or credentials. */
    public static boolean isSecuritySetting(String name) {
        return name.startsWith("security.") || name.startsWith("ssl.") || name.startsWith("sasl.");
    }

    /** Whether a setting's value must not be shown. */
    public static boolean isSecret(String name) {
        return name.endsWith(".password") || name.endsWith(".token") || name.equals("sasl.jaas.config");
    }

    /** Whether connections use TLS: as {@code security.protocol} says, otherwise if any security setting is present. */
    public boolean usesTls() {
        return has(ClientKeys.SECURITY_PROTOCOL)
                ? !config.get(ClientKeys.SECURITY_PROTOCOL).equals("PLAINTEXT")
                : hasToken()
                        || config.values().entrySet().stream()
                                .anyMatch(setting -> isSecuritySetting(setting.getKey())
                                        && !setting.getValue().isBlank());
    }

    /** Whether the client logs in with a password. */
    public boolean hasPassword() {
        return has(ClientKeys.SASL_PASSWORD) || has(ClientKeys.SASL_PASSWORD_FILE);
    }

    /** Whether the client logs in with a token. */
    public boolean hasToken() {
        return has(ClientKeys.SASL_TOKEN) || has(ClientKeys.SASL_TOKEN_FILE) || config.tokenSupplier() != null;
    }

    /** The current password or token. May block. */
    public String secret() throws IOException {
        Supplier<String> supplier = config.tokenSupplier();
        if (supplier != null) {
            return supplier.get();
        }
        Path file = path(hasPassword() ? ClientKeys.SASL_PASSWORD_FILE : ClientKeys.SASL_TOKEN_FILE);
        if (file == null) {
            return config.get(hasPassword() ? ClientKeys.SASL_PASSWORD : ClientKeys.SASL_TOKEN);
        }
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new IOException(file + " must be a regular file, because it is read repeatedly");
        }
        return SecretFile.read(file);
    }

    /** Loads the certificates and the key. */
    public ClientTls tls() throws IOException {
        return ClientTls.load(
                path(ClientKeys.SSL_CA),
                path(ClientKeys.SSL_CERTIFICATE),
                path(ClientKeys.SSL_KEY),
                new StorePasswords(
                        text(ClientKeys.SSL_KEY_PASSWORD),
                        text(ClientKeys.SSL_KEY_STORE_PASSWORD),
                        text(ClientKeys.SSL_TRUST_STORE_PASSWORD)),
                path(ClientKeys.SSL_CRL),
                config.get(ClientKeys.SSL_VERIFY_HOST));
    }

    /**
     * Credentials for a gRPC Netty channel.
     *
     * @throws IllegalArgumentException if a file is unreadable or invalid
     */
    public ChannelCredentials channelCredentials() {
        if (!usesTls()) {
            return InsecureChannelCredentials.create();
        }
        try {
            ChannelCredentials tls = NettySslContextChannelCredentials.create(tls().grpcContext());
            return hasPassword() || hasToken() ? CompositeChannelCredentials.create(tls, callCredentials()) : tls;
        } catch (IOException e) {
            throw new IllegalArgumentException("invalid security settings: " + e.getMessage(), e);
        }
    }

    private CallCredentials callCredentials() throws IOException {
        if (config.tokenSupplier() == null) {
            // Reports a missing file now instead of at the first call.
            header();
        }
        return new AuthorizationHeader(this::header, MonotonicClock::nowMs);
    }

    private String header() throws IOException {
        return hasPassword()
                ? AuthorizationHeader.basic(config.get(ClientKeys.SASL_USERNAME), secret())
                : AuthorizationHeader.bearer(secret());
    }

    private boolean has(ConfigKey<String> key) {
        return !config.get(key).isEmpty();
    }

    private @Nullable String text(ConfigKey<String> key) {
        return has(key) ? config.get(key) : null;
    }

    private @Nullable Path path(ConfigKey<String> key) {
        return has(key) ? Path.of(config.get(key)) : null;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
