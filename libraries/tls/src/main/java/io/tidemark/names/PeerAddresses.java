// SPDX-License-Identifier: Apache-2.0
package io.tidemark.names;

import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses of peers' host names. Every use starts a lookup on a background thread, unless one is in flight. A caller gets its
 * result if it arrives promptly, and the last known addresses otherwise. The JDK's lookups have no timeout, and before Java 21 a
 * failed one discards the cached address. Thread-safe.
 */
public final class PeerAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(PeerAddresses.class);
    private static final int NAMES_MAX = 4096;
    private static final int THREADS = 16;

    /** How long a lookup may delay the use of a known address, if the name was looked up recently. */
    private static final long PATIENCE_MS = 100;

    /** The same for any other name. Its old address may still accept connections, but belong to a cluster that was replaced. */
    private static final long FIRST_WAIT_MS = 2_000;

    /** As long as the JVM caches an address by default. */
    private static final long RECENT_MS = 30_000;

    /** The C library's shortest timeout. After a timeout it may ask another source, which then denies the name. */
    private static final long RESOLVER_TIMEOUT_MIN_MS = 1_000;

    /** Only the message tells a denial from an outage. A translated message counts as an outage. */
    private static final Pattern NO_SUCH_NAME =
            Pattern.compile("not known|does not resolve|No address associated|No such host");

    private static volatile PeerAddresses ofProcess = new PeerAddresses(InetAddress::getAllByName);

    private final NameService service;
    private final LongSupplier nowNanos;
    private final Map<String, Name> names = new LinkedHashMap<>(16, 0.75f, true);
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            2,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(NAMES_MAX),
            new DefaultThreadFactory("name-lookup", true));

    /** Looks up a name, and may block for any time. */
    public interface NameService {
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    public PeerAddresses(NameService service) {
        this(service, System::nanoTime);
    }

    PeerAddresses(NameService service, LongSupplier nowNanos) {
        this.service = service;
        this.nowNanos = nowNanos;
        threads.allowCoreThreadTimeOut(true);
    }

    /** Shared by all connections, so that a new one benefits from the lookups of the others. */
    public static PeerAddresses ofProcess() {
        return ofProcess;
    }

    /** For tests. Returns the previous instance. */
    public static synchronized PeerAddresses replace(PeerAddresses next) {
        PeerAddresses previous = ofProcess;
        ofProcess = next;
        return previous;
    }

    /** Whether the host is an IP address, with or without brackets. */
    public static boolean isLiteral(String host) {
        return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }

    /**
     * Returns at least one address. Blocks for at most 100 ms if one is known and the name was looked up recently, and for at most 2 s
     * otherwise. Both times count from the start of the lookup, so the later callers of a stalled lookup do not wait.
     */
    public List<InetAddress> resolve(String host) throws UnknownHostException {
        if (isLiteral(host)) {
            return List.of(InetAddress.getByName(host));
        }
        Name name = name(host);
        Lookup lookup = name.lookUp();
        try {
            lookup.done().get(restMs(lookup), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException pending) {
            LOG.trace("The lookup of {} is still in flight", host, pending);
        }
        return name.addresses();
    }

    /** Looks up a name in the background, so that its address is known before a connection needs it. */
    public void refresh(String host) {
        if (!isLiteral(host)) {
            name(host).lookUp();
        }
    }

    /** Whether an earlier lookup has left an address for this name. */
    public boolean isKnown(String host) {
        return name(host).isKnown();
    }

    /** Runs {@code onSlow} if an address is known and the lookup takes too long, and {@code onEnd} in any case. Does not block. */
    void lookUp(String host, Runnable onSlow, Runnable onEnd) {
        Name name = name(host);
        Lookup lookup = name.lookUp();
        if (name.isKnown()) {
            var unused = lookup.done()
                    .copy()
                    .orTimeout(restMs(lookup), TimeUnit.MILLISECONDS)
                    .exceptionally(timeout -> {
                        onSlow.run();
                        return null;
                    });
        }
        var unused = lookup.done().thenRun(onEnd);
    }

    /** Starts no lookup. */
    List<InetAddress> known(String host) throws UnknownHostException {
        return name(host).addresses();
    }

    private synchronized Name name(String host) {
        Name name = names.computeIfAbsent(host, Name::new);
        if (names.size() > NAMES_MAX) {
            names.remove(names.keySet().iterator().next());
        }
        return name;
    }

    private long elapsedMs(long startNanos) {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos.getAsLong() - startNanos);
    }

    private long restMs(Lookup lookup) {
        return Math.max(0, lookup.waitMs() - elapsedMs(lookup.startNanos()));
    }

    private record Lookup(long startNanos, long waitMs, CompletableFuture<@Nullable Void> done) {}

    private final class Name {
        private final String host;
        private List<InetAddress> addresses = List.of();
        private @Nullable String failure;
        private @Nullable Lookup inFlight;
        private long endedNanos;

        Name(String host) {
            this.host = host;
        }

        synchronized boolean isKnown() {
            return !addresses.isEmpty();
        }

        synchronized List<InetAddress> addresses() throws UnknownHostException {
            if (addresses.isEmpty()) {
                throw new UnknownHostException(
                        failure == null ? host + ": the name server has not responded" : failure);
            }
            return addresses;
        }

        synchronized Lookup lookUp() {
            if (inFlight != null) {
                return inFlight;
            }
            long waitMs = isKnown() && elapsedMs(endedNanos) < RECENT_MS ? PATIENCE_MS : FIRST_WAIT_MS;
            Lookup started = new Lookup(nowNanos.getAsLong(), waitMs, new CompletableFuture<>());
            try {
                threads.execute(() -> run(started));
                inFlight = started;
            } catch (RejectedExecutionException full) {
                failure = host + ": too many name lookups are in flight";
                started.done().complete(null);
            }
            return started;
        }

        private void run(Lookup lookup) {
            long startNanos = nowNanos.getAsLong();
            try {
                onFound(List.of(service.addresses(host)));
            } catch (UnknownHostException | RuntimeException failed) {
                String reason = String.valueOf(failed.getMessage());
                onFailed(
                        reason,
                        elapsedMs(startNanos) < RESOLVER_TIMEOUT_MIN_MS
                                && NO_SUCH_NAME.matcher(reason).find());
            } finally {
                synchronized (this) {
                    inFlight = null;
                    endedNanos = nowNanos.getAsLong();
                }
                lookup.done().complete(null);
            }
        }

        private synchronized void onFound(List<InetAddress> found) {
            if (failure != null && isKnown()) {
                LOG.info("{} resolves again, to {}", host, found);
            }
            addresses = found;
            failure = null;
        }

        /** The address of a name that was withdrawn may already belong to somebody else. */
        private synchronized void onFailed(String reason, boolean isDenied) {
            if (isDenied) {
                addresses = List.of();
            } else if (failure == null && isKnown()) {
                LOG.warn(
                        "Failed to resolve {} ({}); using {} meanwhile. Check the name server",
                        host,
                        reason,
                        addresses);
            }
            failure = reason;
        }
    }
}
