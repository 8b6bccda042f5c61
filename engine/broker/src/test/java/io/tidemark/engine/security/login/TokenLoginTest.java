// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import static io.tidemark.engine.security.login.LoginFixture.TLS;
import static io.tidemark.engine.security.login.LoginFixture.outcome;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenLoginTest {
    private final LoginFixture node = new LoginFixture();

    private static ECKey key(String id) throws JOSEException {
        return new ECKeyGenerator(Curve.P_256).keyID(id).generate();
    }

    private Authenticator trusting(URI keys) throws IOException {
        return node.authenticator(new LoginSettings.Tokens(keys, 3_600_000, "idp", List.of("tidemark"), "sub", 30_000));
    }

    private JWTClaimsSet.Builder claims() {
        return new JWTClaimsSet.Builder()
                .issuer("idp")
                .audience(List.of("other", "tidemark"))
                .subject("alice")
                .claim("exp", node.wallMs() / 1_000 + 60);
    }

    private static String sign(ECKey key, JWTClaimsSet.Builder claims) throws JOSEException {
        return sign(
                new JWSHeader.Builder(JWSAlgorithm.ES256)
                        .keyID(key.getKeyID())
                        .jwk(key.toPublicJWK())
                        .build(),
                new ECDSASigner(key),
                claims);
    }

    private static String sign(JWSHeader header, JWSSigner signer, JWTClaimsSet.Builder claims) throws JOSEException {
        SignedJWT token = new SignedJWT(header, claims.build());
        token.sign(signer);
        return "Bearer " + token.serialize();
    }

    @Test
    void acceptsOnlyACurrentTokenOfTheIssuerForThisAudience(@TempDir Path directory) throws Exception {
        ECKey key = key("1");
        Map<String, String> reasons = new HashMap<>();
        reasons.put("Bearer " + new PlainJWT(claims().build()).serialize(), "not a signed JWT");
        reasons.put("Bearer a.b.c", "not a signed JWT");
        reasons.put("Bearer " + "a".repeat(20_000), "longer than");
        reasons.put(
                sign(new JWSHeader(JWSAlgorithm.HS256), new MACSigner(key.getX().decode()), claims()),
                "must be signed with");
        reasons.put(sign(key("1"), claims()), "signature is invalid");
        reasons.put(sign(key("2"), claims()), "not in the JWKS");
        reasons.put(sign(key, claims().issuer("other")), "issuer");
        reasons.put(sign(key, claims().audience("other")), "audience");
        reasons.put(sign(key, claims().claim("aud", null)), "audience");
        reasons.put(sign(key, claims().claim("exp", null)), "no expiry");
        reasons.put(sign(key, claims().claim("exp", 5)), "expired at");
        reasons.put(sign(key, claims().claim("exp", "soon")), "malformed");
        reasons.put(sign(key, claims().claim("nbf", node.wallMs())), "not valid before");
        reasons.put(sign(key, claims().subject(null)), "lacks the claim sub");
        reasons.put(sign(key, claims().subject("ANONYMOUS")), "user name");
        try (Authenticator logins = trusting(Files.writeString(directory.resolve("keys"), new JWKSet(key).toString())
                .toUri())) {
            Map<CompletableFuture<Session>, String> refusals = new HashMap<>();
            reasons.forEach((token, reason) -> refusals.put(logins.login(TLS, token), reason));
            refusals.forEach((login, reason) ->
                    assertThat(outcome(login)).startsWith("refused").contains(reason));

            Session session =
                    logins.login(TLS, sign(key, claims().subject("Node:1"))).join();
            assertThat(session.principal()).hasToString("User:Node:1");
            node.nowMs.addAndGet(89_999);
            assertThat(session.isValid()).isTrue();
            node.nowMs.incrementAndGet();
            assertThat(session.isValid()).isFalse();
        }
    }

    @Test
    void unusableKeysDoNotHideTheOthers(@TempDir Path directory) throws Exception {
        ECKey key = key("good");
        String usable = key.toPublicJWK().toJSONString();
        String keys = String.join(
                ",",
                usable.replace("P-256", "brainpoolP256r1"),
                usable.replace("{", "{\"x5c\":[\"AAAA\"],"),
                "{}",
                "7",
                "null",
                usable);
        Path file = Files.writeString(directory.resolve("keys"), "{\"keys\":[" + keys + "]}");

        try (Authenticator logins = trusting(file.toUri())) {
            assertThat(outcome(logins.login(TLS, sign(key, claims())))).isEqualTo("User:alice");
        }
    }

    @Test
    void followsARotationOfAKeyWithoutAnId(@TempDir Path directory) throws Exception {
        ECKey old = new ECKeyGenerator(Curve.P_256).generate();
        ECKey next = new ECKeyGenerator(Curve.P_256).generate();
        Path file = Files.writeString(directory.resolve("keys"), new JWKSet(old).toString());
        try (Authenticator logins = trusting(file.toUri())) {
            Files.writeString(file, new JWKSet(next).toString());

            assertThat(outcome(logins.login(TLS, sign(next, claims())))).isEqualTo("User:alice");
            node.nowMs.addAndGet(SigningKeys.FETCH_GAP_MS);
            assertThat(outcome(logins.login(TLS, sign(old, claims())))).contains("signature is invalid");
        }
    }

    @Test
    void followsAKeyRotationAndKeepsItsKeysWhileTheProviderFails() throws Exception {
        ECKey old = key("old");
        ECKey next = key("next");
        AtomicReference<String> served = new AtomicReference<>(new JWKSet(old).toString());
        HttpServer provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        provider.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(String.valueOf(served.get()).getBytes(UTF_8));
            }
        });
        provider.start();
        try (Authenticator logins =
                trusting(URI.create("http://localhost:" + provider.getAddress().getPort()))) {
            Function<String, String> login = token -> {
                node.nowMs.addAndGet(SigningKeys.FETCH_GAP_MS);
                return outcome(logins.login(TLS, token));
            };
            assertThat(login.apply(sign(old, claims()))).isEqualTo("User:alice");
            served.set(new JWKSet(next) + " ".repeat(SigningKeys.MAX_BYTES));
            assertThat(login.apply(sign(next, claims()))).startsWith("busy");
            assertThat(login.apply(sign(old, claims()))).isEqualTo("User:alice");
            served.set(new JWKSet(next).toString());
            assertThat(login.apply(sign(next, claims()))).isEqualTo("User:alice");
            assertThat(login.apply(sign(old, claims()))).startsWith("refused");
        } finally {
            provider.stop(0);
        }
    }
}
