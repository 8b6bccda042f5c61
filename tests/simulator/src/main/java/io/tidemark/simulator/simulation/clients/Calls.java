// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimConnection;
import io.tidemark.simulator.simulation.cluster.World;
import io.tidemark.v1.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One process's requests, over one connection to each broker. Like a real client, it abandons a connection on which a request
 * got no response, and repeats the request on a new one. The abandoned request may still arrive much later.
 */
final class Calls {
    private static final long TIMEOUT_MICROS = 1_500_000;

    private final SimClient client;
    private final int process;
    private final double delayChance;
    private final Map<Integer, Open> connections = new TreeMap<>();
    private int opened;

    /** A broker's side of a request. It responds once, unless the broker dies. */
    interface Service<R> {
        void serve(SimBroker broker, RequestContext context, Consumer<R> respond);
    }

    /** A request that can be repeated, and how to read its response. */
    record Request<R>(Supplier<@Nullable PartitionKey> target, Service<R> service, Function<R, ErrorCode> error) {}

    /**
     * The last response to a request.
     *
     * @param response null if there was none, or only retriable errors
     * @param wasRepeated whether an earlier attempt may have taken effect, or still will
     */
    record Result<R>(@Nullable R response, ErrorCode error, boolean wasRepeated) {
        boolean isOk() {
            return error == ErrorCode.ERROR_CODE_UNSPECIFIED;
        }
    }

    private record Open(SimConnection connection, RequestContext context, List<Runnable> failures) {}

    /** @param delayChance how often a request is delayed until after its connection was abandoned */
    Calls(SimClient client, int process, double delayChance) {
        this.client = client;
        this.process = process;
        this.delayChance = delayChance;
    }

    /** Sends a request to its target's leader, until it gets a final response or has made this many attempts. */
    <R> void repeat(Request<R> request, int attempts, Consumer<Result<R>> done) {
        repeat(request, attempts, 0, done);
    }

    private <R> void repeat(Request<R> request, int attempts, int made, Consumer<Result<R>> done) {
        call(leaderOf(request.target().get()), request.service(), response -> {
            ErrorCode error = response == null
                    ? ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT
                    : request.error().apply(response);
            if (!isRetriable(error)) {
                done.accept(new Result<>(response, error, made > 0));
            } else if (made + 1 >= attempts) {
                done.accept(new Result<>(null, error, true));
            } else {
                backOff(made, () -> repeat(request, attempts, made + 1, done));
            }
        });
    }

    /** Refreshes the metadata, and waits the longer the more attempts have failed. */
    void backOff(int failures, Runnable then) {
        client.refresh();
        long mostMicros = 10_000L << Math.min(failures, 5);
        client.world().after(client.prng().between(mostMicros / 2, mostMicros), client, World.CLIENT, then);
    }

    /** As the client last heard; -1 if it knows of none. */
    int leaderOf(@Nullable PartitionKey key) {
        PartitionImage partition = key == null ? null : client.view().partition(key);
        return partition == null ? -1 : partition.leader();
    }

    /** Makes one attempt. {@code done} runs once and later, with null if no response came. */
    <R> void call(int broker, Service<R> service, Consumer<@Nullable R> done) {
        World world = client.world();
        if (broker < 0) {
            world.after(0, client, World.CLIENT, () -> done.accept(null));
            return;
        }
        Open open = connect(broker);
        Runnable failure = () -> done.accept(null);
        open.failures().add(failure);
        Consumer<R> respond = response -> open.connection().toClient(client, () -> {
            if (open.failures().remove(failure)) {
                done.accept(response);
            }
        });
        Prng prng = client.prng();
        boolean isDelayed = prng.chance(delayChance);
        if (isDelayed) {
            world.reached("request arrives after it was repeated");
            connections.remove(broker);
            client.stage()
                    .network()
                    .deliverAfter(
                            prng.between(10_000, prng.chance(0.7) ? 200_000 : 2_000_000),
                            broker,
                            target -> serve((SimBroker) target, service, open.context(), lost -> {}));
        } else {
            open.connection().toServer(target -> serve((SimBroker) target, service, open.context(), respond));
        }
        world.after(isDelayed ? prng.between(1_000, 20_000) : TIMEOUT_MICROS, client, World.CLIENT, () -> {
            if (open.failures().contains(failure)) {
                abandon(open);
            }
        });
    }

    private static <R> void serve(SimBroker broker, Service<R> service, RequestContext context, Consumer<R> respond) {
        broker.coordinators().countUnanswered(1);
        service.serve(broker, context, response -> {
            broker.coordinators().countUnanswered(-1);
            respond.accept(response);
        });
    }

    private Open connect(int broker) {
        Open known = connections.get(broker);
        if (known != null && known.connection().isOpen()) {
            return known;
        }
        Open fresh = new Open(
                new SimConnection(client.stage().network(), client.node(), broker),
                new RequestContext(
                        Principal.ANONYMOUS, "simulated", client.node() + "/" + process + ":" + opened++, ""),
                new ArrayList<>());
        fresh.connection().onBroken(client, () -> abandon(fresh));
        connections.put(broker, fresh);
        return fresh;
    }

    private static void abandon(Open open) {
        open.connection().close();
        List<Runnable> failures = List.copyOf(open.failures());
        open.failures().clear();
        failures.forEach(Runnable::run);
    }

    static boolean isRetriable(ErrorCode error) {
        return switch (error) {
            case ERROR_CODE_REQUEST_TIMED_OUT,
                    ERROR_CODE_NOT_LEADER_OR_FOLLOWER,
                    ERROR_CODE_LEADER_NOT_AVAILABLE,
                    ERROR_CODE_FENCED_LEADER_EPOCH,
                    ERROR_CODE_UNKNOWN_LEADER_EPOCH,
                    ERROR_CODE_NOT_ENOUGH_REPLICAS,
                    ERROR_CODE_NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                    ERROR_CODE_OFFSET_NOT_AVAILABLE,
                    ERROR_CODE_OVERLOADED,
                    ERROR_CODE_LOG_OFFLINE,
                    ERROR_CODE_DISK_FULL,
                    ERROR_CODE_NOT_COORDINATOR,
                    ERROR_CODE_COORDINATOR_LOADING,
                    ERROR_CODE_COORDINATOR_NOT_AVAILABLE,
                    ERROR_CODE_CONCURRENT_TRANSACTIONS -> true;
            default -> false;
        };
    }
}
