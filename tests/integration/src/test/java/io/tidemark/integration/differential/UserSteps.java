// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.tidemark.integration.kafka.InvalidIdRequest;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;

/** The SCRAM credentials of two users, their logins, and requests that are subject to their ACLs. */
final class UserSteps {
    private static final int ITERATIONS = 4_096;
    private static final byte[] SALT = "sixteen-bytes-ok".getBytes(UTF_8);

    private final Client client;
    private final TopicSteps topics;
    private boolean hasSetUp;
    private boolean hasRestarted;

    UserSteps(Client client, TopicSteps topics) {
        this.client = client;
        this.topics = topics;
    }

    private String user(Dice dice) {
        return dice.mostly(client.names.of(dice.any("u1", "u1", "u2")), "");
    }

    private static byte mechanism(Dice dice) {
        return dice.mostly(dice.any(1, 2), 0, 9).byteValue();
    }

    /** Brokers see only the salted password, so any bytes of the hash's length do. */
    private static byte[] saltedPassword(int mechanism, String letter) {
        return letter.repeat(mechanism == 2 ? 64 : 32).getBytes(UTF_8);
    }

    static ScramCredentialUpsertion credential(String user, byte mechanism) {
        return new ScramCredentialUpsertion()
                .setName(user)
                .setMechanism(mechanism)
                .setIterations(ITERATIONS)
                .setSalt(SALT)
                .setSaltedPassword(saltedPassword(mechanism, "p"));
    }

    void alter(Dice dice) {
        checkAfterRestart();
        var request = new AlterUserScramCredentialsRequestData();
        for (int left = dice.any(0, 1, 1, 1, 1, 2); left > 0; left--) {
            if (dice.oneIn(3)) {
                request.deletions()
                        .add(new ScramCredentialDeletion().setName(user(dice)).setMechanism(mechanism(dice)));
            } else {
                request.upsertions()
                        .add(credential(user(dice), mechanism(dice))
                                .setIterations(dice.oneIn(5) ? dice.any(4_095, 16_384, 16_385) : ITERATIONS));
            }
        }
        List<String> changed = Stream.concat(
                        request.deletions().stream().map(each -> each.name()),
                        request.upsertions().stream().map(each -> each.name()))
                .toList();
        if (Set.copyOf(changed).size() < changed.size()) {
            // Only Tidemark applies changes to both mechanisms of a user, so these are to the same one.
            byte same = mechanism(dice);
            request.deletions().forEach(each -> each.setMechanism(same));
            request.upsertions().forEach(each -> each.setMechanism(same).setSaltedPassword(saltedPassword(same, "p")));
        }
        client.call(request);
        topics.awaitApplied();
        List<UserName> users = Stream.generate(() -> new UserName().setName(user(dice)))
                .limit(dice.below(3))
                .toList();
        client.<DescribeUserScramCredentialsResponseData>call(
                new DescribeUserScramCredentialsRequestData().setUsers(users.isEmpty() && dice.oneIn(2) ? null : users),
                (short) 0,
                response ->
                        response.results().removeIf(result -> users.isEmpty() && !client.names.isOwn(result.user())));
    }

    void onRestart() {
        hasRestarted = true;
    }

    private void checkAfterRestart() {
        if (hasRestarted && hasSetUp) {
            client.observe("login", acceptsPassword());
        }
        hasRestarted = false;
    }

    /**
     * Kafka's ScramDelta.apply drops a mechanism's map when a deletion leaves it empty, and with it the users that the same delta
     * adds later. A restart replays the whole log as one delta. A user that stays keeps the sequences from meeting that defect,
     * if it comes first in the delta's hash map. This name has the hash code 0.
     */
    void addPermanentUser() {
        for (byte mechanism = 1; mechanism <= 2 && client.broker.appliesLate(); mechanism++) {
            client.ask(new AlterUserScramCredentialsRequestData()
                    .setUpsertions(List.of(credential("f5a5a608", mechanism))));
        }
        topics.awaitApplied();
    }

    /** Logs in, and runs the action as that user if the broker accepts the login. */
    void logIn(Dice dice, Runnable action) {
        logIn(dice, client.version(ApiKeys.SASL_HANDSHAKE), action);
    }

    private void logIn(Dice dice, short version, Runnable action) {
        checkAfterRestart();
        if (!hasSetUp) {
            for (byte mechanism = 1; mechanism <= 2; mechanism++) {
                client.ask(new AlterUserScramCredentialsRequestData()
                        .setUpsertions(List.of(credential(client.names.of("u1"), mechanism))));
            }
            topics.awaitApplied();
            hasSetUp = true;
        }
        try (Connection connection = new Connection(client.broker.loginAddress(), "test")) {
            client.asUser(connection, () -> {
                ScramMechanism mechanism = dice.any(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512);

                SaslHandshakeResponseData offer = client.call(
                        new SaslHandshakeRequestData()
                                .setMechanism(dice.mostly(mechanism.mechanismName(), "GSSAPI", "")),
                        version);
                // Version 0 continues without Kafka's framing.
                if (version > 0 && offer.errorCode() == 0 && authenticate(dice, mechanism)) {
                    action.run();
                }
            });
        }
    }

    /** The seed is one whose login succeeds. */
    void asFirstUser(Runnable action) {
        logIn(new Dice(1), (short) 1, action);
    }

    void sendInvalidIds(Dice dice) {
        logIn(dice, () -> InvalidIdRequest.all()
                .forEach(request -> client.call(request.body(), (short) request.version())));
    }

    private Errors acceptsPassword() {
        try (Connection connection = new Connection(client.broker.loginAddress(), "test")) {
            client.ask(
                    connection,
                    new SaslHandshakeRequestData().setMechanism(ScramMechanism.SCRAM_SHA_256.mechanismName()));
            String first = "n=" + client.names.of("u1") + ",r=nonce";
            SaslAuthenticateResponseData response = client.ask(connection, token("n,," + first));
            if (response.errorCode() == 0) {
                response = client.ask(connection, finalToken(ScramMechanism.SCRAM_SHA_256, "p", first, response));
            }
            return Errors.forCode(response.errorCode());
        }
    }

    private static SaslAuthenticateRequestData finalToken(
            ScramMechanism mechanism, String password, String first, SaslAuthenticateResponseData challenge) {
        String server = new String(challenge.authBytes(), UTF_8);
        String last = "c=biws," + server.split(",", -1)[0];
        byte[] proof = proof(mechanism, saltedPassword(mechanism.type(), password), first + "," + server + "," + last);
        return token(last + ",p=" + Base64.getEncoder().encodeToString(proof));
    }

    private boolean authenticate(Dice dice, ScramMechanism mechanism) {
        short version = client.version(ApiKeys.SASL_AUTHENTICATE);
        String password = dice.mostly("p", "q");
        String first = "n=" + client.names.of(dice.mostly("u1", "u2")) + ",r=nonce";
        SaslAuthenticateResponseData challenge = client.ask(client.caller(), token(dice.mostly("n,,", "?") + first));
        if (challenge.errorCode() != 0) {
            // A broker may hide that the user is unknown until it has the proof.
            client.observe("login", Errors.forCode(challenge.errorCode()));
            return false;
        }
        SaslAuthenticateRequestData last = finalToken(mechanism, password, first, challenge);
        client.send(client.caller(), last, version);
        var outcome = (SaslAuthenticateResponseData) client.caller().receive(ApiKeys.SASL_AUTHENTICATE, version);
        if (outcome == null || outcome.errorCode() != 0) {
            client.observe("login", outcome == null ? "CONNECTION_CLOSED" : Errors.forCode(outcome.errorCode()));
            return false;
        }
        client.record(last, version, outcome.setAuthBytes(new byte[0]));
        return true;
    }

    private static SaslAuthenticateRequestData token(String text) {
        return new SaslAuthenticateRequestData().setAuthBytes(text.getBytes(UTF_8));
    }

    private static byte[] proof(ScramMechanism mechanism, byte[] saltedPassword, String messages) {
        try {
            ScramFormatter scram = new ScramFormatter(mechanism);
            byte[] key = scram.clientKey(saltedPassword);
            return ScramFormatter.xor(key, scram.hmac(scram.storedKey(key), messages.getBytes(UTF_8)));
        } catch (GeneralSecurityException unexpected) {
            throw new AssertionError(unexpected);
        }
    }

    void tearDown() {
        for (byte mechanism = 1; mechanism <= 2; mechanism++) {
            var request = new AlterUserScramCredentialsRequestData();
            for (String user : List.of("u1", "u2")) {
                request.deletions()
                        .add(new ScramCredentialDeletion()
                                .setName(client.names.of(user))
                                .setMechanism(mechanism));
            }
            client.ask(request);
        }
    }
}
