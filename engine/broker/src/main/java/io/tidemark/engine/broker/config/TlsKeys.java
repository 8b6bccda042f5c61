// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.Setting;
import io.tidemark.config.Settings;
import io.tidemark.config.ValueType;
import io.tidemark.tls.NodeFiles;
import io.tidemark.tls.NodeIdentity;
import io.tidemark.tls.NodeTls;
import io.tidemark.tls.TlsMode;
import io.tidemark.tls.TlsOptions;
import io.tidemark.tls.TlsProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The node's TLS settings. The names of the files are librdkafka's. */
public final class TlsKeys {
    private static final ValueType<Optional<Path>> FILE =
            ValueType.<Path>of("a file", Path::of).optional();

    private final Setting<Optional<Path>> certificate;
    private final Setting<Optional<Path>> key;
    private final Setting<Optional<Path>> nodeCa;
    private final Setting<Optional<Path>> clientCa;
    private final Setting<Optional<Path>> keyPassword;
    private final Setting<Optional<Path>> trustStorePassword;
    private final Setting<Optional<Path>> revocations;
    private final Setting<Optional<TlsMode>> mode;
    private final Setting<Boolean> plaintextClients;
    private final Setting<Long> reloadIntervalMs;
    private final Setting<NodeIdentity> identity;
    private final Setting<TlsProvider> provider;

    TlsKeys(Settings all) {
        certificate = all.define(
                "ssl.certificate.location",
                "",
                FILE,
                "This node's certificate, followed by any intermediate CAs, or a PKCS#12 or JKS store. Enables TLS on every port.");
        key = all.define(
                "ssl.key.location", "", FILE, "The certificate's private key. Defaults to the certificate's file.");
        nodeCa = all.define(
                "ssl.ca.location",
                "",
                FILE,
                "The CAs that issue this cluster's node certificates. Required with a certificate.");
        clientCa = all.define(
                "ssl.client.ca.location",
                "",
                FILE,
                "The CAs that issue users' certificates. If empty, such certificates are refused.");
        keyPassword = all.define(
                "ssl.key.password.file", "", FILE, "Contains the password of an encrypted key or of its store.");
        trustStorePassword = all.define(
                "ssl.truststore.password.file",
                "",
                FILE,
                "Contains the password of CA files that are PKCS#12 or JKS stores.");
        revocations = all.define(
                "ssl.crl.location",
                "",
                FILE,
                "Certificate revocation lists. Revoked nodes and users are refused, and their connections are closed.");
        mode = all.define(
                "ssl.node.mode",
                "",
                ValueType.oneOf(TlsMode.class).optional(),
                "TLS between nodes. Defaults to require with a certificate. For migrations, accept and prefer"
                        + " also admit plaintext; accept connects with plaintext and prefer with TLS.");
        plaintextClients = all.define(
                "ssl.allow.plaintext.clients",
                "false",
                ValueType.BOOLEAN,
                "Whether a node with a certificate also serves plaintext clients, on the same ports.");
        reloadIntervalMs = all.define(
                "ssl.reload.interval.ms",
                "5000",
                ValueType.millis(10, 86_400_000),
                "How often the certificate, key and CA files are checked for changes.");
        identity = all.define(
                "ssl.node.identity",
                NodeIdentity.DEFAULT.toString(),
                ValueType.of("a comma-separated list of URIs with {id}", NodeIdentity::parse),
                "The URI name, such as a SPIFFE id, that makes a certificate of the node CA that of a node.");
        provider = all.define(
                "ssl.provider",
                "auto",
                ValueType.oneOf(TlsProvider.class),
                "Serves TLS to clients. auto prefers BoringSSL; jdk is slower, and also accepts users with P-521 or EdDSA keys.");
    }

    public boolean isEnabled(NodeValues config) {
        return config.get(certificate).isPresent();
    }

    boolean hasNodeCa(NodeValues config) {
        return config.get(nodeCa).isPresent();
    }

    public boolean allowsPlaintextClients(NodeValues config) {
        return !isEnabled(config) || config.get(plaintextClients);
    }

    TlsProvider provider(NodeValues config) {
        return config.get(provider);
    }

    /** Whether only a node certificate lets a caller act as a node. */
    public boolean authenticatesNodes(NodeValues config) {
        return isEnabled(config) && mode(config) == TlsMode.REQUIRE;
    }

    private TlsMode mode(NodeValues config) {
        return config.get(mode).orElse(TlsMode.REQUIRE);
    }

    public long reloadIntervalMs(NodeValues config) {
        return config.number(reloadIntervalMs);
    }

    public void check(NodeValues config) throws InvalidConfig {
        if (!isEnabled(config)) {
            for (Setting<?> setting : List.of(
                    key, nodeCa, clientCa, keyPassword, trustStorePassword, revocations, mode, identity, provider)) {
                if (!config.text(setting).equals(setting.defaultText())) {
                    throw new InvalidConfig(setting.name() + " needs ssl.certificate.location; without it, TLS is off");
                }
            }
        } else if (config.get(nodeCa).isEmpty()) {
            throw new InvalidConfig("ssl.certificate.location needs ssl.ca.location, the CA of the node certificates");
        } else if (mode(config).acceptsPlaintext() && !config.get(plaintextClients)) {
            throw new InvalidConfig("ssl.node.mode=" + mode(config)
                    + " admits plaintext on the port that clients share; also set ssl.allow.plaintext.clients=true");
        }
    }

    /** Null if TLS is off. */
    public @Nullable NodeTls load(NodeValues config) throws IOException {
        if (!isEnabled(config)) {
            return null;
        }
        try {
            return NodeTls.load(
                    files(config),
                    config.nodeId(),
                    hosts(config),
                    mode(config),
                    config.get(plaintextClients),
                    new TlsOptions(config.get(identity), provider(config)));
        } catch (IOException unusable) {
            throw new IOException("cannot enable TLS: " + unusable.getMessage(), unusable);
        }
    }

    NodeFiles files(NodeValues config) {
        Path chain = config.get(certificate).orElseThrow();
        return new NodeFiles(
                chain,
                config.get(key).orElse(chain),
                config.get(nodeCa).orElseThrow(),
                config.get(clientCa).orElse(null),
                config.get(keyPassword).orElse(null),
                config.get(trustStorePassword).orElse(null),
                config.get(revocations).orElse(null));
    }

    /** The hosts that other nodes dial. */
    private static Set<String> hosts(NodeValues config) {
        Set<String> hosts = new TreeSet<>();
        if (config.hasBrokerRole()) {
            hosts.add(config.advertisedListener().host());
        }
        config.voter().ifPresent(voter -> hosts.add(voter.grpc().host()));
        return hosts;
    }
}
