// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** TLS for all ports and outgoing connections of a node. Starts no thread until one is needed. Thread-safe. */
public final class NodeTls implements NodeDialer, AutoCloseable {
    /** The time that a peer has to complete its handshake. */
    public static final long HANDSHAKE_TIMEOUT_MS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(NodeTls.class);
    /** A peer that has stopped reading must not delay the release of its buffers. */
    private static final long CLOSE_TIMEOUT_MS = 200;

    private static final int QUEUED_HANDSHAKES_MAX = 1_024;
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Reloading<NodeMaterial> material;
    private final TlsMode mode;
    private final boolean plaintextClients;
    private final Set<Runnable> watched = ConcurrentHashMap.newKeySet();
    private final Shared shared;

    /** Null for the node's own ports. */
    private final @Nullable ListenerTls listener;

    private final List<NodeTls> listeners = new CopyOnWriteArrayList<>();

    /** The counters and threads that a node's listeners have in common. */
    private static final class Shared {
        final NodeFiles files;
        final TlsOptions options;
        final AtomicLong plaintextConnections = new AtomicLong();
        final AtomicLong handshakeFailures = new AtomicLong();
        final AtomicLong nextWarningNanos = new AtomicLong(System.nanoTime());
        final ScheduledExecutorService reloader =
                Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("tidemark-tls-reload", true));
        final ExecutorService handshakes = handshakeThread("tidemark-tls-handshake");
        final ExecutorService nodeHandshakes = handshakeThread("tidemark-tls-node-handshake");

        Shared(NodeFiles files, TlsOptions options) {
            this.files = files;
            this.options = options;
        }
    }

    private NodeTls(
            Reloading<NodeMaterial> material,
            TlsMode mode,
            boolean plaintextClients,
            Shared shared,
            @Nullable ListenerTls listener) {
        this.material = material;
        this.mode = mode;
        this.plaintextClients = plaintextClients;
        this.shared = shared;
        this.listener = listener;
    }

    /** Loads and checks the files of a node with other options than the defaults. */
    public static NodeTls load(
            NodeFiles files, int nodeId, Set<String> hosts, TlsMode mode, boolean plaintextClients, TlsOptions options)
            throws TlsException {
        return new NodeTls(
                reloading(files, () -> NodeMaterial.load(files, nodeId, hosts, options)),
                mode,
                plaintextClients,
                new Shared(files, options),
                null);
    }

    /**
     * Adds a port for clients, and returns what serves its connections. It is reloaded, reported and closed with this object,
     * but a bad file of one port does not hold back the new files of another.
     */
    public NodeTls addListener(ListenerTls port) throws TlsException {
        NodeTls added = new NodeTls(
                reloading(port.files(), () -> NodeMaterial.load(port, shared.options.identity())),
                TlsMode.REQUIRE,
                port.plaintext(),
                shared,
                port);
        listeners.add(added);
        return added;
    }

    private static Reloading<NodeMaterial> reloading(NodeFiles files, Reloading.Loader<NodeMaterial> loader)
            throws TlsException {
        if (isWorldReadable(files.key())) {
            LOG.warn(
                    "Every user of this machine may read the private key in {}; restrict it with chmod 600",
                    files.key());
        }
        return new Reloading<>(
                loader,
                files.certificate(),
                files.key(),
                files.nodeCa(),
                files.clientCa(),
                files.keyPassword(),
                files.trustStorePassword(),
                files.revocations());
    }

    private static ExecutorService handshakeThread(String name) {
        return new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(QUEUED_HANDSHAKES_MAX),
                new DefaultThreadFactory(name, true));
    }

    private static boolean isWorldReadable(Path file) {
        try {
            return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }

    /** Whether a connection's first byte is that of a TLS handshake. */
    public static boolean startsHandshake(int firstByte) {
        return firstByte == TlsRecords.HANDSHAKE;
    }

    /** How this node communicates with other nodes. */
    public TlsMode mode() {
        return mode;
    }

    /** False for a listener that serves only plaintext. */
    public boolean allowsEncryptedClients() {
        return listener == null || listener.encrypted();
    }

    /** The implementation that serves clients. */
    public TlsProvider provider() {
        return listener == null ? shared.options.provider() : listener.provider();
    }

    /** Whether clients may connect without TLS. */
    public boolean allowsPlaintextClients() {
        return plaintextClients;
    }

    @Override
    public NettyChannelBuilder secure(NettyChannelBuilder channel) {
        return mode.dialsTls()
                ? channel.useTransportSecurity()
                        .sslContext(new CurrentContext(
                                () -> material.current().client().grpc()))
                : channel.usePlaintext();
    }

    /** A handler for an accepted connection. Its handshake is computed on a separate thread; a client certificate is optional. */
    public SslHandler newServerHandler(ByteBufAllocator allocator) {
        return withTimeouts(material.current().server().general().newHandler(allocator, shared.handshakes));
    }

    /** A handler that negotiates HTTP/2, and computes its handshake on the connection's thread. */
    public SslHandler newGrpcServerHandler(ByteBufAllocator allocator) {
        return withTimeouts(material.current().server().grpc().newHandler(allocator));
    }

    private static SslHandler withTimeouts(SslHandler handler) {
        handler.setHandshakeTimeoutMillis(HANDSHAKE_TIMEOUT_MS);
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_TIMEOUT_MS);
        return handler;
    }

    /** Counts an accepted plaintext connection until it closes. */
    public void onPlaintext(Channel connection) {
        shared.plaintextConnections.incrementAndGet();
        Future<?> unused =
                connection.closeFuture().addListener(closed -> shared.plaintextConnections.decrementAndGet());
    }

    /** The open connections that were passed to {@link #onPlaintext}. */
    public long plaintextConnections() {
        return shared.plaintextConnections.get();
    }

    /** Computes the handshakes of the Raft port, apart from those of clients. Rejects tasks when 1,024 are queued. */
    public Executor handshakeExecutor() {
        return shared.nodeHandshakes;
    }

    /** Presents this node's current certificate. */
    public X509ExtendedKeyManager keys() {
        return new CurrentKey(() -> Optional.of(material.current().key()));
    }

    /** Trusts the nodes of this cluster and no user. */
    public X509ExtendedTrustManager nodeTrust() {
        return new CurrentTrust(() -> material.current().trust().nodesOnly());
    }

    /**
     * Verifies the peer of an accepted connection against the current CAs. Call it once after each handshake: a resumed session
     * has not been verified otherwise.
     */
    public TlsPeer identify(SSLSession session) throws CertificateException {
        try {
            Certificate[] chain = session.getPeerCertificates();
            return material.current().trust().identify(Arrays.copyOf(chain, chain.length, X509Certificate[].class));
        } catch (SSLPeerUnverifiedException noCertificate) {
            return TlsPeer.ANONYMOUS;
        }
    }

    /**
     * Closes a connection if its peer can no longer be verified, because of a removed CA or a revocation.
     *
     * @param peer the result of {@link #identify}
     * @param close called on any thread
     * @return must be run when the connection has closed
     */
    public Runnable watch(SSLSession session, TlsPeer peer, Runnable close) {
        Runnable check = () -> {
            try {
                if (identify(session).nodeId() != peer.nodeId()) {
                    close.run();
                }
            } catch (CertificateException distrusted) {
                close.run();
            }
        };
        watched.add(check);
        // A reload may have happened since the peer was identified.
        check.run();
        return () -> watched.remove(check);
    }

    /** Calls {@link #reload} periodically, until this is closed. */
    public void reloadEvery(long intervalMs) {
        Future<?> unused =
                shared.reloader.scheduleWithFixedDelay(this::reload, intervalMs, intervalMs, TimeUnit.MILLISECONDS);
    }

    /** Applies changed files, unless one of them is unusable. */
    public synchronized void reload() {
        NodeTrust previous = material.current().trust();
        if (!material.reload().trust().includes(previous)) {
            watched.forEach(Runnable::run);
        }
        listeners.forEach(NodeTls::reload);
    }

    /** Why the files on disk are not in use; empty if they are. */
    public String reloadError() {
        return Stream.concat(Stream.of(material.error()), listeners.stream().map(NodeTls::reloadError))
                .filter(error -> !error.isEmpty())
                .distinct()
                .collect(Collectors.joining("; "));
    }

    /** The number of failed reloads. It grows with every attempt until the files are corrected. */
    public long reloadFailures() {
        return material.failures()
                + listeners.stream().mapToLong(NodeTls::reloadFailures).sum();
    }

    /** Counts a failed handshake of an accepted connection, and logs at most one every ten seconds. */
    public void onHandshakeFailed(Object peerAddress, Throwable cause) {
        long count = shared.handshakeFailures.incrementAndGet();
        long now = System.nanoTime();
        long next = shared.nextWarningNanos.get();
        if (now - next >= 0 && shared.nextWarningNanos.compareAndSet(next, now + WARNING_INTERVAL_NANOS)) {
            LOG.warn(
                    "The TLS handshake with {} failed ({} so far): {}",
                    peerAddress,
                    count,
                    TlsFailures.describe(cause));
        }
    }

    /** The number of calls of {@link #onHandshakeFailed}. */
    public long handshakeFailures() {
        return shared.handshakeFailures.get();
    }

    /** The expiry of each file in use, starting with the node's certificate. A reload does not change the order. */
    public List<CertificateExpiry> expiries() {
        NodeMaterial current = material.current();
        List<CertificateExpiry> expiries = new ArrayList<>();
        expiries.add(CertificateExpiry.earliest("node", current.key().chain()));
        expiries.add(
                CertificateExpiry.earliest("node_ca", current.trust().servers().certificates()));
        Authorities clients = current.trust().clients();
        if (clients != null) {
            expiries.add(CertificateExpiry.earliest("client_ca", clients.certificates()));
        }
        listeners.forEach(each -> each.addOwnExpiries(expiries));
        return expiries;
    }

    /** The files of a listener that are not the node's. */
    private void addOwnExpiries(List<CertificateExpiry> expiries) {
        ListenerTls port = Objects.requireNonNull(listener);
        NodeMaterial current = material.current();
        String role = "listener_" + port.name();
        if (!port.files().certificate().equals(shared.files.certificate())) {
            expiries.add(CertificateExpiry.earliest(role, current.key().chain()));
        }
        Authorities clients = current.trust().clients();
        if (clients != null && !Objects.equals(port.files().clientCa(), shared.files.clientCa())) {
            expiries.add(CertificateExpiry.earliest(role + "_client_ca", clients.certificates()));
        }
    }

    @Override
    public void close() {
        shared.reloader.shutdown();
        shared.handshakes.shutdown();
        shared.nodeHandshakes.shutdown();
    }
}
