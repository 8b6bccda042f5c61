// SPDX-License-Identifier: Apache-2.0
package io.tidemark.suite.adapter;

import java.io.IOException;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import kafka.server.ControllerServer;
import kafka.server.SharedServer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.controller.ResultOrError;
import org.apache.kafka.image.loader.MetadataLoader;
import org.apache.kafka.raft.LogOffsetMetadata;
import scala.Option;

/** The methods of Kafka's controller objects, and the metadata log by which a harness waits for its brokers. */
final class ControllerServers {
    static final String METHODS = """
            startup shutdown awaitShutdown controller raftManager authorizerPlugin socketServer metadataCache
            quotaManagers metrics controllerApis""";

    private ControllerServers() {}

    static Object handle(Object target, String method, Object[] arguments) throws Exception {
        ControllerServer server = (ControllerServer) target;
        String id = server.sharedServer().clusterId();
        return switch (method) {
            case "startup" -> {
                Trial.cluster(id).configureController(server.config());
                // The harness waits for a port, which it gives only to servers that never start.
                server.socketServerFirstBoundPortFuture().complete(1);
                yield null;
            }
            case "shutdown" -> {
                if (Trial.hasCluster(id)) {
                    Trial.cluster(id).stopController();
                }
                yield null;
            }
            case "awaitShutdown" -> null;
            case "authorizerPlugin" -> Option.empty();
            case "raftManager" ->
                pathToLogEnd(ControllerServer.class.getMethod(method).getReturnType());
            case "controller" -> Stubs.of(Controller.class, (called, ignored) -> control(Trial.cluster(id), called));
            default -> throw new NotApplicable("uses the controller's " + method);
        };
    }

    private static Object control(RemoteCluster cluster, Method method) throws IOException {
        cluster.awaitMetadata();
        return switch (method.getName()) {
            case "isActive" -> true;
            case "waitForReadyBrokers" -> CompletableFuture.completedFuture(null);
            case "findAllTopicIds" -> topicIds(cluster, id -> id);
            case "findTopicIds" -> topicIds(cluster, id -> new ResultOrError<>(id));
            default -> throw new NotApplicable(method);
        };
    }

    private static CompletableFuture<Map<String, Object>> topicIds(RemoteCluster cluster, Function<Uuid, Object> wrap)
            throws IOException {
        Map<String, Object> ids = new HashMap<>();
        cluster.anyRunningBroker()
                .metadata()
                .topics()
                .forEach(topic -> ids.put(topic.name(), wrap.apply(topic.topicId())));
        return CompletableFuture.completedFuture(ids);
    }

    /** A harness reads the end of the metadata log only to compare it with the offset of each broker's {@link #loader}. */
    private static Object pathToLogEnd(Class<?> type) throws ReflectiveOperationException {
        if (type == LogOffsetMetadata.class) {
            return new LogOffsetMetadata(1);
        }
        return Stubs.of(type, (method, arguments) -> switch (method.getName()) {
            case "raftLog", "endOffset" -> pathToLogEnd(method.getReturnType());
            default -> throw new NotApplicable(method);
        });
    }

    /** Its offset is beyond any other once all nodes have the same metadata. */
    static Object loader(Object target, String getter, Object[] none) throws ReflectiveOperationException {
        String id = ((SharedServer) target).clusterId();
        return Stubs.of(MetadataLoader.class, (method, arguments) -> {
            if (!method.getName().equals("lastAppliedOffset")) {
                throw new NotApplicable(method);
            }
            Trial.cluster(id).awaitMetadata();
            return Long.MAX_VALUE;
        });
    }
}
