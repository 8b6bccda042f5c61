// SPDX-License-Identifier: Apache-2.0
package io.tidemark.suite.host;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ref.Reference;
import java.nio.file.Path;
import java.rmi.registry.LocateRegistry;
import java.rmi.registry.Registry;
import java.rmi.server.UnicastRemoteObject;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Runs a Tidemark cluster for each test, until its standard input ends. */
public final class Host implements Clusters {
    private final Path directory;
    private final Map<String, Cluster> clusters = new ConcurrentHashMap<>();

    private Host(Path directory) {
        this.directory = directory;
    }

    /** Takes the directory for the clusters' data. */
    public static void main(String[] arguments) throws IOException {
        Isolation.require();
        Host host = new Host(Path.of(arguments[0]));
        Registry registry = LocateRegistry.createRegistry(PORT);
        registry.rebind(NAME, UnicastRemoteObject.exportObject(host, 0));
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } finally {
            Reference.reachabilityFence(List.of(host, registry));
        }
        Runtime.getRuntime().halt(0);
    }

    @Override
    public int start(String cluster, int node, Map<String, String> settings) throws IOException {
        return clusters.computeIfAbsent(cluster, id -> new Cluster(id, directory))
                .start(node, settings);
    }

    @Override
    public void stop(String cluster, int node, boolean isGraceful) {
        Cluster found = clusters.get(cluster);
        if (found != null) {
            found.stop(node, isGraceful);
        }
    }

    @Override
    public void losePower(String cluster, int node) throws IOException {
        clusters.get(cluster).losePower(node);
    }

    @Override
    public void awaitMetadata(String cluster) throws IOException {
        Cluster found = clusters.get(cluster);
        if (found != null) {
            found.awaitMetadata();
        }
    }

    @Override
    public String metrics(String cluster) throws IOException {
        return clusters.get(cluster).metrics();
    }

    @Override
    public Ending close(String cluster) throws IOException {
        Cluster found = clusters.remove(cluster);
        return found == null ? new Ending(List.of(), List.of()) : found.close();
    }
}
