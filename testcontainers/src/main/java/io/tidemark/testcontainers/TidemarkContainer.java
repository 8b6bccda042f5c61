// SPDX-License-Identifier: Apache-2.0
package io.tidemark.testcontainers;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Ports;
import java.util.Locale;
import java.util.Set;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;

/** One {@code tidemark dev} node that serves Kafka and gRPC clients, and creates topics on demand for Kafka clients. */
public final class TidemarkContainer extends GenericContainer<TidemarkContainer> {
    private static final int HOST_PORT = 9092;
    private static final int NETWORK_PORT = 19092;
    private static final String LOOPBACK = "127.0.0.1";
    private static final String ADDRESS_FILE = "/tmp/advertised-address";

    /** Uses an image such as {@code localhost/tidemark}. */
    public TidemarkContainer(String image) {
        this(DockerImageName.parse(image));
    }

    /** Uses an image that was built from Tidemark's Dockerfile. */
    public TidemarkContainer(DockerImageName image) {
        super(image);
        withCommand("dev");
        withExposedPorts(HOST_PORT);
        withSetting("listeners", "NETWORK://0.0.0.0:" + NETWORK_PORT + ",HOST://0.0.0.0:" + HOST_PORT);
        withSetting("advertised.listeners", "NETWORK://{hostname}:" + NETWORK_PORT + ",HOST://@" + ADDRESS_FILE);
        withSetting("inter.broker.listener.name", "NETWORK");
        withSetting("insecure", "true");
        withCreateContainerCmdModifier(this::publishOnLoopback);
        waitingFor(Wait.forLogMessage(".*ready: Kafka and gRPC clients connect to .*", 1));
    }

    /** The node has no logins, and Docker would publish on every interface. A remote Docker has to. */
    private void publishOnLoopback(CreateContainerCmd command) {
        HostConfig host = command.getHostConfig();
        if (host != null
                && host.getPortBindings() != null
                && Set.of("localhost", LOOPBACK).contains(getHost())) {
            Ports local = new Ports();
            host.getPortBindings().getBindings().forEach((port, bindings) -> {
                for (Ports.Binding binding : bindings) {
                    local.bind(port, new Ports.Binding(LOOPBACK, binding.getHostPortSpec()));
                }
            });
            host.withPortBindings(local);
        }
    }

    /** Sets a node setting such as {@code num.partitions}. Call it before {@link #start}. */
    public TidemarkContainer withSetting(String key, String value) {
        return withEnv("TIDEMARK_" + key.toUpperCase(Locale.ROOT).replace('.', '_'), value);
    }

    /**
     * The value of {@code bootstrap.servers} for clients in the test's own process.
     *
     * @throws IllegalStateException if the container has not been started
     */
    public String getBootstrapServers() {
        return address(getHost(), getMappedPort(HOST_PORT));
    }

    /**
     * The value of {@code bootstrap.servers} for containers that share a network with this one; see {@link #withNetwork}.
     *
     * @throws IllegalStateException if the container has not been started
     */
    public String getNetworkBootstrapServers() {
        InspectContainerResponse started = getContainerInfo();
        if (started == null) {
            throw new IllegalStateException("the container has no address yet; call start() first");
        }
        return address(started.getConfig().getHostName(), NETWORK_PORT);
    }

    /** The mapped port is known only now. The node waits for it. */
    @Override
    protected void containerIsStarting(InspectContainerResponse container) {
        copyFileToContainer(Transferable.of(getBootstrapServers() + "\n"), ADDRESS_FILE);
    }

    private static String address(String host, int port) {
        return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
    }
}
