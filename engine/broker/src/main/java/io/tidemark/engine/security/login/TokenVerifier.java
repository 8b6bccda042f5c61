// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.tidemark.engine.runtime.Clock;
import java.io.IOException;
import java.text.ParseException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Checks JSON Web Tokens. Keys come only from the configured JWKS, never from a token's own header. */
final class TokenVerifier implements AutoCloseable {
    private static final List<String> ALGORITHMS =
            List.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512");

    private static final String BAD_SIGNATURE = "the token's signature is invalid";

    private final LoginSettings.Tokens settings;
    private final Clock clock;
    private final Executor worker;
    private final SigningKeys keys;

    TokenVerifier(LoginSettings.Tokens settings, Clock clock, Executor worker) throws IOException {
        this.settings = settings;
        this.clock = clock;
        this.worker = worker;
        this.keys = SigningKeys.open(settings.keys(), settings.refreshMs(), clock);
    }

    /** Call it on the worker. Throws or fails with {@link LoginException}. */
    CompletableFuture<Session> verify(String text) {
        SignedJWT token = parse(text);
        List<JWK> known = candidates(token, keys.current());
        // Without a key id, only a failed signature reveals that the provider has replaced its key.
        boolean named = token.getHeader().getKeyID() != null;
        if (isSignedByAny(token, known)) {
            return CompletableFuture.completedFuture(session(token));
        }
        require(!named || known.isEmpty(), BAD_SIGNATURE);
        return keys.refresh()
                .thenApplyAsync(fresh -> verifyWithNewKeys(token, candidates(token, fresh), known), worker);
    }

    private Session verifyWithNewKeys(SignedJWT token, List<JWK> candidates, List<JWK> tried) {
        require(!candidates.isEmpty(), "the token's signing key is not in the JWKS of the node's identity provider");
        require(
                isSignedByAny(
                        token,
                        candidates.stream().filter(key -> !tried.contains(key)).toList()),
                BAD_SIGNATURE);
        return session(token);
    }

    private static boolean isSignedByAny(SignedJWT token, List<JWK> candidates) {
        return candidates.stream().anyMatch(key -> isSignedBy(token, key));
    }

    private Session session(SignedJWT token) {
        try {
            return session(token.getJWTClaimsSet());
        } catch (ParseException | ArithmeticException malformed) {
            throw LoginException.refused("the token's claims are malformed");
        }
    }

    private static SignedJWT parse(String text) {
        SignedJWT token;
        try {
            token = SignedJWT.parse(text);
        } catch (ParseException | RuntimeException malformed) {
            throw LoginException.refused("the token is not a signed JWT");
        }
        require(
                ALGORITHMS.contains(token.getHeader().getAlgorithm().getName()),
                "the token must be signed with one of " + ALGORITHMS);
        return token;
    }

    private static List<JWK> candidates(SignedJWT token, JWKSet keys) {
        // Providers often leave the certificate thumbprint out of their JWKS, so it must not narrow the search.
        JWSHeader header = new JWSHeader.Builder(token.getHeader().getAlgorithm())
                .keyID(token.getHeader().getKeyID())
                .build();
        return new JWKSelector(JWKMatcher.forJWSHeader(header)).select(keys);
    }

    private static boolean isSignedBy(SignedJWT token, JWK key) {
        try {
            return token.verify(key instanceof RSAKey rsa ? new RSASSAVerifier(rsa) : new ECDSAVerifier(key.toECKey()));
        } catch (JOSEException unsuitableKey) {
            return false;
        }
    }

    private Session session(JWTClaimsSet claims) throws ParseException {
        require(settings.issuer().equals(claims.getIssuer()), "the token's issuer is not " + settings.issuer());
        require(
                settings.audiences().stream().anyMatch(claims.getAudience()::contains),
                "the token's audience includes none of " + settings.audiences());
        require(claims.getExpirationTime() != null, "the token has no expiry (exp)");
        Instant expiry = claims.getExpirationTime().toInstant();
        long expiresAtMs = Math.addExact(expiry.toEpochMilli(), settings.clockSkewMs());
        require(clock.wallMs() < expiresAtMs, "the token expired at " + expiry + "; obtain a new one");
        if (claims.getNotBeforeTime() != null) {
            Instant start = claims.getNotBeforeTime().toInstant();
            require(
                    start.toEpochMilli() <= clock.wallMs() + settings.clockSkewMs(),
                    "the token is not valid before " + start);
        }
        String user = claims.getStringClaim(settings.subjectClaim());
        require(user != null, "the token lacks the claim " + settings.subjectClaim() + ", which names the user");
        return Session.until(user, expiresAtMs, clock);
    }

    private static void require(boolean condition, String reason) {
        if (!condition) {
            throw LoginException.refused(reason);
        }
    }

    @Override
    public void close() {
        keys.close();
    }
}
