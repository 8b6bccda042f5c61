// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import static io.tidemark.engine.security.login.LoginFixture.PLAINTEXT;
import static io.tidemark.engine.security.login.LoginFixture.TLS;
import static io.tidemark.engine.security.login.LoginFixture.outcome;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.security.ScramVerifiers;
import io.tidemark.v1.ScramMechanism;
import io.tidemark.v1.ScramVerifier;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The SCRAM messages are the example of RFC 7677. */
class PasswordLoginTest {
    private static final ScramMechanism SHA_256 = ScramMechanism.SCRAM_MECHANISM_SHA_256;
    private static final String CLIENT_NONCE = "rOprNGfwEbeRWgbNEkqO";
    private static final String SERVER_NONCE = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
    private static final String SALT = "W22ZaJ0SNY7soEsUEjb6gQ==";
    private static final String FINAL =
            "c=biws,r=" + CLIENT_NONCE + SERVER_NONCE + ",p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";
    private static final ScramVerifier PENCIL =
            ScramVerifiers.fromPassword(SHA_256, "pencil", Base64.getDecoder().decode(SALT), 4_096);

    private final LoginFixture node = new LoginFixture();

    @BeforeEach
    void createUser() {
        node.users.put("user", PENCIL);
    }

    private ScramServer scram(String user, String serverNonce) {
        return new ScramServer(node, SHA_256, "n,,n=" + user + ",r=" + CLIENT_NONCE, serverNonce);
    }

    private static String basic(String credential) {
        return "basic " + Base64.getEncoder().encodeToString(credential.getBytes(UTF_8));
    }

    @Test
    void scramFollowsTheRfcAndItsSessionEndsWithThePassword() {
        ScramServer server = scram("user", SERVER_NONCE);
        assertThat(server.serverFirst()).isEqualTo("r=" + CLIENT_NONCE + SERVER_NONCE + ",s=" + SALT + ",i=4096");
        SaslStep last = server.finish(FINAL);
        assertThat(last.response()).isEqualTo("v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=");
        Session session = Objects.requireNonNull(last.session());
        assertThat(session.isValid()).isTrue();
        node.users.put("user", ScramVerifiers.fromPassword(SHA_256, "pen"));
        assertThat(session.isValid()).isFalse();
    }

    @Test
    void scramRefusesAMessageOfAnotherExchangeAndEveryDamagedOne() {
        assertThatThrownBy(() -> scram("user", "other").finish(FINAL)).hasMessageContaining("does not belong");
        for (int at = 0; at < FINAL.length() - 1; at++) {
            for (String damaged :
                    List.of(FINAL.substring(0, at), FINAL.substring(0, at) + "5" + FINAL.substring(at + 1))) {
                assertThatThrownBy(() -> scram("user", SERVER_NONCE).finish(damaged))
                        .isInstanceOf(LoginException.class);
            }
        }
        for (String first :
                List.of("", "p=tls-unique,,n=user,r=x", "n,a=admin,n=user,r=x", "n,,m=x,n=user,r=x", "n,,n=user,r=")) {
            assertThatThrownBy(() -> new ScramServer(node, SHA_256, first, "y")).isInstanceOf(LoginException.class);
        }
    }

    @Test
    void anUnknownUserHasAStableSaltAndFailsLikeAWrongPassword() {
        assertThat(scram("bob", "x").serverFirst())
                .isEqualTo(scram("bob", "x").serverFirst())
                .isNotEqualTo(scram("eve", "x").serverFirst());
        assertThatThrownBy(() -> scram("bob", SERVER_NONCE).finish(FINAL)).hasMessage("wrong user name or password");
    }

    @Test
    void basicIgnoresTheVerifierOfADisabledMechanism() throws IOException {
        var settings = new LoginSettings(
                true, false, List.of("SCRAM-SHA-512", "PLAIN"), PrincipalRules.parse("DEFAULT"), null, Map.of());
        try (Authenticator logins = new Authenticator(settings, node, node, node)) {
            assertThat(outcome(logins.login(TLS, basic("user:pencil")))).startsWith("refused");
        }
    }

    @Test
    void basicNeedsTheExactPasswordTlsAndCurrentMetadata() throws IOException {
        node.users.put("zoë", ScramVerifiers.fromPassword(ScramMechanism.SCRAM_MECHANISM_SHA_512, "a:ß"));
        try (Authenticator logins = node.authenticator(null)) {
            assertThat(outcome(logins.login(TLS, basic("zoë:a:ß")))).isEqualTo("User:zoë");
            assertThat(Stream.of("user:pencils", "user:", "user:pencil\0", "bob:pencil")
                            .map(text -> logins.login(TLS, basic(text)))
                            .toList())
                    .map(LoginFixture::outcome)
                    .containsOnly("refused: wrong user name or password");
            assertThat(Stream.of("", "Basic !", basic("pencil"), "Digest pencil", "Bearer pencil"))
                    .allMatch(header -> outcome(logins.login(TLS, header)).startsWith("refused"));
            assertThat(outcome(logins.login(PLAINTEXT, basic("user:pencil")))).contains("refused", "only over TLS");
            assertThat(logins.mechanisms(PLAINTEXT)).containsExactly("SCRAM-SHA-256", "SCRAM-SHA-512");
            assertThat(node.failures).hasSize(10).noneMatch(line -> line.contains("pencil"));
            node.ready = false;
            assertThat(outcome(logins.login(TLS, basic("user:pencil")))).startsWith("busy");
        }
    }
}
