// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.install;

import io.tidemark.cli.cluster.ClusterIds;
import io.tidemark.cli.terminal.CommandException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * What {@code cluster init} was asked for. Together with the keys, it determines every bundle. Pure.
 *
 * @param settings further settings of every node
 */
record ClusterPlan(String clusterId, List<Host> hosts, Backup backup, Map<String, String> settings) {
    private static final int VOTERS = 3;

    /**
     * The continuous backup and its jobs.
     *
     * @param variables the store's credentials; for a variable that names a key file, its content
     */
    record Backup(String repository, String host, String keep, Map<String, String> variables) {
        Backup {
            Objects.requireNonNull(repository);
            Objects.requireNonNull(host);
            Objects.requireNonNull(keep);
            variables = new TreeMap<>(variables);
        }

        @Override
        public String toString() {
            return "the backup on " + host;
        }
    }

    ClusterPlan {
        Objects.requireNonNull(clusterId);
        Objects.requireNonNull(backup);
        hosts = List.copyOf(hosts);
        settings = new TreeMap<>(settings);
        Set<String> names = new HashSet<>();
        for (Host host : hosts) {
            if (!names.add(host.name())) {
                throw CommandException.usage("host " + host.name() + " is listed twice: a host runs one node");
            }
        }
    }

    /** A new cluster. Its voters are the first hosts of distinct racks, as far as there are any. */
    static ClusterPlan create(List<Host> wanted, Backup backup) {
        Set<String> racks = new HashSet<>();
        List<Host> firstOfRack =
                wanted.stream().filter(host -> racks.add(host.rack())).toList();
        List<Host> voters = wanted.stream()
                .sorted(Comparator.comparing(host -> !firstOfRack.contains(host)))
                .limit(wanted.size() < VOTERS ? 1 : VOTERS)
                .toList();
        List<Host> hosts = new ArrayList<>();
        wanted.forEach(host -> hosts.add(host.asNode(hosts.size() + 1, voters.contains(host))));
        return new ClusterPlan(ClusterIds.random(), hosts, backup, Map.of());
    }

    /** Without some hosts. Each voter among them passes its id, its vote and the backup to the next new host of {@code added}. */
    ClusterPlan without(List<String> removed, List<Host> added) {
        List<Host> all = new ArrayList<>(hosts);
        Iterator<Host> successors = added.stream()
                .filter(host -> removed.contains(host.name()) || !has(host))
                .iterator();
        String backupHost = backup.host();
        for (String name : removed) {
            Host host = hosts.stream()
                    .filter(each -> each.name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> CommandException.usage("the profile has no host " + name + ": give one of "
                            + String.join(", ", hosts.stream().map(Host::name).toList())));
            if (host.isVoter() && successors.hasNext()) {
                Host successor = successors.next().asNode(host.nodeId(), true);
                all.set(all.indexOf(host), successor);
                backupHost = name.equals(backup.host()) ? successor.name() : backupHost;
            } else {
                all.remove(host);
            }
        }
        long voters = all.stream().filter(Host::isVoter).count();
        if (voters < voters().size() && (voters < 2 || all.size() < VOTERS)) {
            throw CommandException.usage("without that voter, too few hosts or voters would remain: name its successor"
                    + " with --add-host in the same command");
        }
        return new ClusterPlan(
                clusterId,
                all,
                new Backup(backup.repository(), backupHost, backup.keep(), backup.variables()),
                settings);
    }

    /** Fails unless the backup is on one of the hosts. */
    void requireBackupHost() {
        if (!isHost(backup.host())) {
            throw CommandException.usage("the backup's host " + backup.host()
                    + " is not a host of the cluster: give --backup-host with a name as in --host");
        }
    }

    boolean isHost(String name) {
        return hosts.stream().anyMatch(host -> host.name().equals(name));
    }

    /**
     * The hosts, followed by those that are new. Their ids are above all others, and not {@code isTaken}. If a removal has left two
     * voters, one of them votes, preferably in a third rack.
     */
    List<Host> hostsWith(List<Host> added, IntPredicate isTaken) {
        List<Host> all = new ArrayList<>(hosts);
        int id = hosts.stream().mapToInt(Host::nodeId).max().orElse(0);
        List<String> votingRacks = voters().stream().map(Host::rack).toList();
        Optional<Host> voter = added.stream()
                .filter(host -> votingRacks.size() == VOTERS - 1 && !has(host))
                .min(Comparator.comparing(host -> votingRacks.contains(host.rack())));
        for (Host host : added) {
            if (!has(host)) {
                do {
                    id++;
                } while (isTaken.test(id));
                all.add(host.asNode(id, voter.equals(Optional.of(host))));
            }
        }
        return all;
    }

    /** Whether the cluster has this host. Fails if it has it in another rack. */
    boolean has(Host wanted) {
        Optional<Host> known =
                hosts.stream().filter(host -> host.name().equals(wanted.name())).findFirst();
        if (known.isPresent() && !known.get().rack().equals(wanted.rack())) {
            throw CommandException.usage(
                    "host " + wanted.name() + " is in rack " + known.get().rack() + ", not " + wanted.rack()
                            + ": if it has moved, change broker.rack in its " + HostFiles.CONFIG);
        }
        return known.isPresent();
    }

    List<Host> voters() {
        return hosts.stream().filter(Host::isVoter).toList();
    }

    /** Only the voters, so that a further host changes no other host's files. */
    String bootstrap() {
        return String.join(
                ",",
                voters().stream()
                        .map(host -> host.name() + ":" + HostFiles.CLIENT_PORT)
                        .toList());
    }
}
