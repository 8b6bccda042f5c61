// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_REDIRECT;

import io.tidemark.engine.security.login.LoginSettings;
import io.tidemark.engine.transport.login.Logins;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.BrokerListeners;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.Endpoint;
import io.tidemark.metadata.image.SiteMoves;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.switches.Announcements;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorRedirect;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.RedirectBroker;
import io.tidemark.v1.RedirectListener;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Describes a cluster's listeners to the source of a link, and stores that description there. A client is only ever sent to the
 * listener with the name and the security of the one that it uses. Thread-safe.
 */
final class Redirects {
    /** The subject of a link's problems with its redirect. */
    static final String SUBJECT = "Client redirection";

    private static final String NODE_PORT = "";
    private static final int LISTENERS_MAX = 32;
    private static final int ROW_MAX_BYTES = 256 << 10;

    private final TargetCluster target;

    Redirects(TargetCluster target) {
        this.target = target;
    }

    /** What the source of one of this cluster's links should store. */
    MirrorRedirect of(MirrorLink link) {
        MirrorRedirect.Builder redirect = Announcements.redirect(target.image().clusterId(), link);
        listeners().entrySet().stream().limit(LISTENERS_MAX).forEach(listener -> redirect.addListenersBuilder()
                .setName(listener.getKey())
                .setSecurity(security(listener.getKey()))
                .addAllBrokers(redirect.getPromoted() ? listener.getValue() : List.of()));
        return redirect.build();
    }

    /** Stores the redirect of another cluster's link, and returns a problem for each listener whose clients it leaves here. */
    List<MirrorProblem> accept(MirrorRedirect wanted) {
        validate(wanted);
        MirrorRedirect.Builder row = wanted.toBuilder().clearListeners();
        List<MirrorProblem> problems = new ArrayList<>();
        for (String name : listeners().keySet()) {
            RedirectListener match = wanted.getListenersList().stream()
                    .filter(listener -> listener.getName().equals(name))
                    .findFirst()
                    .orElse(null);
            if (match != null && match.getSecurity().equals(security(name))) {
                row.addListeners(match);
            } else if (wanted.getEnabled()) {
                problems.add(problem("the clients of the source's " + label(name) + " are not redirected, because "
                        + (match == null
                                ? "this cluster lacks that listener; add it"
                                : "it has [" + security(name) + "] there and [" + match.getSecurity()
                                        + "] here; make them equal")));
            }
        }
        if (!row.build().equals(target.image().rows(SiteMoves.REDIRECTS).get(SiteMoves.holder(wanted)))) {
            target.submit(ChangeMirror.newBuilder().setRedirect(row));
        }
        return problems;
    }

    static MirrorProblem problem(String message) {
        return Links.problem(MIRROR_PROBLEM_KIND_REDIRECT, SUBJECT, message);
    }

    private void validate(MirrorRedirect wanted) {
        NameFences.requireForeignLink(
                target.image(),
                wanted.getClusterId(),
                wanted.getCreatedVersion(),
                MirrorSpec.newBuilder()
                        .setName(wanted.getLink())
                        .addAllTopics(wanted.getTopicsList())
                        .addAllExcludeTopics(wanted.getExcludeTopicsList()));
        Links.require(
                wanted.getSerializedSize() <= ROW_MAX_BYTES
                        && wanted.getListenersList().stream().allMatch(Redirects::isValid),
                "a redirect may have " + Links.BROKERS_MAX
                        + " brokers for each listener, each with an id, a host and a port");
    }

    private static boolean isValid(RedirectListener listener) {
        return listener.getBrokersCount() <= Links.BROKERS_MAX
                && listener.getBrokersList().stream()
                        .allMatch(broker -> broker.getBrokerId() >= 0
                                && broker.getHost().matches("[A-Za-z0-9._:%-]{1,255}")
                                && broker.getPort() > 0
                                && broker.getPort() <= Character.MAX_VALUE);
    }

    /** The brokers' addresses by listener name. Fenced brokers are left out, unless all are. */
    private SortedMap<String, List<RedirectBroker>> listeners() {
        ClusterImage image = target.image();
        boolean hasLive = image.brokers().values().stream().anyMatch(broker -> !broker.fenced());
        SortedMap<String, List<RedirectBroker>> listeners = new TreeMap<>();
        image.brokers().values().stream()
                .filter(broker -> !broker.fenced() || !hasLive)
                .sorted(Comparator.comparing(BrokerImage::brokerId))
                .limit(Links.BROKERS_MAX)
                .forEach(broker -> {
                    SortedMap<String, Endpoint> addresses = new TreeMap<>(BrokerListeners.of(image, broker.brokerId()));
                    addresses.put(NODE_PORT, broker.endpoint());
                    addresses.forEach((name, address) -> listeners
                            .computeIfAbsent(name, absent -> new ArrayList<>())
                            .add(RedirectBroker.newBuilder()
                                    .setBrokerId(broker.brokerId())
                                    .setHost(address.host())
                                    .setPort(address.port())
                                    .build()));
                });
        return listeners;
    }

    /** This broker's settings stand for the cluster's. */
    private String security(String listener) {
        Logins node = target.broker().loops().logins();
        if (node == null) {
            return "plaintext";
        }
        Logins logins = node.of(listener);
        LoginSettings settings = logins.authenticator().settings();
        List<String> parts = new ArrayList<>();
        if (logins.tls().allowsEncryptedClients()) {
            parts.add("TLS");
        }
        if (logins.tls().allowsPlaintextClients()) {
            parts.add("plaintext");
        }
        if (settings.required()) {
            parts.add("login required");
        }
        parts.addAll(new TreeSet<>(settings.mechanisms()));
        return String.join(", ", parts);
    }

    private static String label(String listener) {
        return switch (listener) {
            case NODE_PORT -> "main listener (gRPC)";
            case BrokerListeners.CLIENT_PORT -> "main listener (Kafka)";
            case BrokerListeners.KAFKA -> "kafka.listener";
            default -> "listener " + listener;
        };
    }
}
