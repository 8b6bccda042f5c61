// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.tidemark.integration.kafka.KafkaSocket;
import io.tidemark.metadata.ratis.FreePorts;
import io.tidemark.security.ScramVerifiers;
import io.tidemark.testkit.EmbeddedCluster;
import io.tidemark.text.HostPort;
import io.tidemark.tls.ClientTls;
import io.tidemark.tls.StorePasswords;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.AlterUsersRequest;
import io.tidemark.v1.CreateTopicRequest;
import io.tidemark.v1.ProduceServiceGrpc;
import io.tidemark.v1.ScramMechanism;
import io.tidemark.v1.SecurityServiceGrpc;
import io.tidemark.v1.UserChange;
import io.tidemark.v1.WhoAmIRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/** One secured node with an identity provider, a topic, and the super user alice. */
final class LoginCluster implements AutoCloseable {
    static final String TOPIC = "logins";
    static final String EMPTY_TOPIC = "empty";
    static final String PASSWORD = "pä:ss,=";

    final EmbeddedCluster cluster;
    final ClientTls tls;
    final int httpPort = FreePorts.take(1).get(0);
    private final RSAKey signingKey;
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final Channel admin;
    private final Channel shared;

    LoginCluster(Path directory, Map<String, String> overrides) throws Exception {
        signingKey = new RSAKeyGenerator(2_048).generate();
        Map<String, String> settings = new HashMap<>(overrides);
        settings.put(
                "sasl.oauthbearer.jwks.endpoint.url",
                Files.writeString(directory.resolve("jwks.json"), new JWKSet(signingKey).toString())
                        .toUri()
                        .toString());
        settings.put("sasl.oauthbearer.expected.issuer", "idp");
        settings.put("sasl.oauthbearer.expected.audience", "tidemark");
        settings.put("sasl.oauthbearer.clock.skew.seconds", "0");
        settings.put("super.users", "User:admin;User:alice;User:leaver");
        settings.put("metrics.listener", "127.0.0.1:" + httpPort);
        settings.put("audit.log.dir", directory.toString());
        cluster = EmbeddedCluster.secure(1, settings);
        tls = ClientTls.load(cluster.security().caFile(), null, null, new StorePasswords(null, null, null), null, true);
        admin = connect(cluster.security().userFile("admin"));
        shared = connect(null);
        setPassword("alice", PASSWORD);
        for (String topic : List.of(TOPIC, EMPTY_TOPIC)) {
            assertThat(AdminServiceGrpc.newBlockingStub(admin)
                            .createTopic(CreateTopicRequest.newBuilder()
                                    .setName(topic)
                                    .setPartitionCount(1)
                                    .build())
                            .getErrorMessage())
                    .isEmpty();
        }
    }

    Channel connect(@Nullable Path certificate) throws IOException {
        ManagedChannel channel = NettyChannelBuilder.forTarget(cluster.bootstrapServers())
                .sslContext(ClientTls.load(
                                cluster.security().caFile(),
                                certificate,
                                certificate,
                                new StorePasswords(null, null, null),
                                null,
                                true)
                        .grpcContext())
                .build();
        channels.add(channel);
        return channel;
    }

    Channel admin() {
        return admin;
    }

    /** All credentials share one connection, as behind a proxy. */
    Channel grpc(String authorization) {
        return authorization.isEmpty() ? shared : with(shared, authorization);
    }

    static Channel with(Channel channel, String authorization) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), authorization);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** The principal, or the status of the refusal. */
    static String whoAmI(Channel channel) {
        try {
            return SecurityServiceGrpc.newBlockingStub(channel)
                    .whoAmI(WhoAmIRequest.getDefaultInstance())
                    .getPrincipal();
        } catch (StatusRuntimeException refused) {
            return String.valueOf(refused.getMessage());
        }
    }

    /** Completes with the status that ends a produce stream. */
    static CompletableFuture<Status.Code> openStream(Channel channel) {
        CompletableFuture<Status.Code> ended = new CompletableFuture<>();
        CompletableFuture<Metadata> opened = new CompletableFuture<>();
        channel.newCall(ProduceServiceGrpc.getProduceStreamMethod(), CallOptions.DEFAULT)
                .start(
                        new ClientCall.Listener<>() {
                            @Override
                            public void onHeaders(Metadata headers) {
                                opened.complete(headers);
                            }

                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                opened.completeExceptionally(status.asException());
                                ended.complete(status.getCode());
                            }
                        },
                        new Metadata());
        opened.join();
        return ended;
    }

    /** An empty password removes the user. */
    void setPassword(String user, String password) {
        UserChange.Builder change = UserChange.newBuilder().setName(user);
        for (ScramMechanism mechanism :
                List.of(ScramMechanism.SCRAM_MECHANISM_SHA_256, ScramMechanism.SCRAM_MECHANISM_SHA_512)) {
            if (password.isEmpty()) {
                change.addRemove(mechanism);
            } else {
                change.addSet(ScramVerifiers.fromPassword(mechanism, password));
            }
        }
        assertThat(SecurityServiceGrpc.newBlockingStub(admin)
                        .alterUsers(AlterUsersRequest.newBuilder()
                                .addChanges(change)
                                .build())
                        .getErrorMessage())
                .isEmpty();
    }

    static String basic(String user, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
    }

    String token(String user, String audience, long lifetimeSeconds) throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader(JWSAlgorithm.RS256),
                new JWTClaimsSet.Builder()
                        .issuer("idp")
                        .audience(audience)
                        .subject(user)
                        .claim("exp", Instant.now().getEpochSecond() + lifetimeSeconds)
                        .build());
        token.sign(new RSASSASigner(signingKey));
        return token.serialize();
    }

    /** Settings of a Kafka client that logs in as alice with a password or token. */
    Map<String, Object> kafka(String mechanism, String secret) {
        Map<String, Object> settings = cluster.security().kafkaSettings("admin");
        settings.keySet().removeIf(key -> key.startsWith("ssl.keystore"));
        settings.put("security.protocol", "SASL_SSL");
        settings.put("sasl.mechanism", mechanism);
        String module = mechanism.equals("PLAIN") ? "plain.Plain" : "scram.Scram";
        if (mechanism.equals("OAUTHBEARER")) {
            module = "oauthbearer.OAuthBearer";
            settings.put("sasl.login.callback.handler.class", FixedToken.class);
        }
        settings.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security." + module + "LoginModule required username=alice password=\""
                        + secret + "\";");
        return settings;
    }

    KafkaSocket kafkaSocket() throws IOException {
        HostPort address = HostPort.parse(cluster.kafkaBootstrap());
        return new KafkaSocket(tls.jdkContext().getSocketFactory().createSocket(address.host(), address.port()));
    }

    /** The status code, a space and the body. */
    String get(String scheme, String path, String authorization) throws IOException {
        var http = (HttpURLConnection)
                URI.create(scheme + "://localhost:" + httpPort + path).toURL().openConnection();
        if (http instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(tls.jdkContext().getSocketFactory());
        }
        if (!authorization.isEmpty()) {
            http.setRequestProperty("Authorization", authorization);
        }
        try (InputStream body = http.getResponseCode() == 200 ? http.getInputStream() : http.getErrorStream()) {
            return http.getResponseCode() + " " + new String(body.readAllBytes(), UTF_8);
        }
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        cluster.close();
    }
}
