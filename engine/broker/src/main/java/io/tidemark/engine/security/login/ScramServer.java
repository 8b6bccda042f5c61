// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.security.ScramVerifiers;
import io.tidemark.v1.ScramMechanism;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The server's side of one SCRAM exchange (RFC 5802), without channel binding. Throws {@link LoginException}. */
final class ScramServer {
    private static final int MESSAGE_MAX_CHARS = 4_096;
    private static final Pattern FIRST = Pattern.compile(
            "(?<header>[ny],(?:a=(?<authzid>[^,]*+))?,)(?<bare>n=(?<user>[^,]++),r=(?<nonce>[!-+\\--~]++)(?:,.*)?)");
    private static final Pattern FINAL =
            Pattern.compile("(?<signed>c=(?<binding>[^,]++),r=(?<nonce>[^,]++)(?:,.*)?),p=(?<proof>[^,]++)");

    private final Matcher first;
    private final Password password;
    private final String nonce;

    ScramServer(Users users, ScramMechanism mechanism, String clientFirst, String serverNonce) {
        first = match(FIRST, clientFirst);
        SaslMessages.checkAuthorizationId(first.group("authzid"), first.group("user"));
        password = Password.find(users, SaslMessages.unescape(first.group("user")), List.of(mechanism));
        nonce = first.group("nonce") + serverNonce;
    }

    String user() {
        return password.user();
    }

    String serverFirst() {
        return "r=" + nonce + ",s=" + encode(password.verifier().getSalt().toByteArray()) + ",i="
                + password.verifier().getIterations();
    }

    SaslStep finish(String clientFinal) {
        Matcher last = match(FINAL, clientFinal);
        // librdkafka before 2.6.1 repeats its own nonce in front of the combined one.
        if (!List.of(nonce, first.group("nonce") + nonce).contains(last.group("nonce"))
                || !last.group("binding").equals(encode(first.group("header").getBytes(UTF_8)))) {
            throw LoginException.refused("the final SCRAM message does not belong to this exchange");
        }
        ScramMechanism mechanism = password.verifier().getMechanism();
        byte[] storedKey = password.verifier().getStoredKey().toByteArray();
        String signed = first.group("bare") + "," + serverFirst() + "," + last.group("signed");
        byte[] signature = ScramVerifiers.hmac(mechanism, storedKey, signed.getBytes(UTF_8));
        byte[] clientKey = SaslMessages.decodeBase64(last.group("proof"));
        for (int i = 0; i < Math.min(signature.length, clientKey.length); i++) {
            clientKey[i] ^= signature[i];
        }
        Session session = password.session(MessageDigest.isEqual(ScramVerifiers.hash(mechanism, clientKey), storedKey));
        return new SaslStep(
                "v="
                        + encode(ScramVerifiers.hmac(
                                mechanism, password.verifier().getServerKey().toByteArray(), signed.getBytes(UTF_8))),
                session);
    }

    private static Matcher match(Pattern syntax, String message) {
        Matcher matcher = syntax.matcher(message);
        if (message.length() > MESSAGE_MAX_CHARS || !matcher.matches()) {
            throw LoginException.refused("the SCRAM message is malformed, too long, or asks for channel binding");
        }
        return matcher;
    }

    private static String encode(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
