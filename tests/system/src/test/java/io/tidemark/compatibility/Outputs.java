// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonStreamParser;
import io.tidemark.chaos.process.ProcessCluster;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The JSON keys, HTTP routes and metrics of a node that runs on the released data. */
final class Outputs {
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");
    private static final List<String> COMMANDS = List.of(
            "cluster health",
            "cluster new-id",
            "doctor",
            "broker list",
            "broker describe 1",
            "broker can-stop 1",
            "quorum describe",
            "features describe",
            "features upgrade",
            "config describe --topic plain",
            "config set segment.ms=900000",
            "config print --config DIR/node.properties",
            "format --config DIR/node.properties --set log.dirs=DIR/other",
            "topic create fresh --partitions 1 --replication-factor 1 --config delete.grace.ms=900000 --config min.insync.replicas=1",
            "produce fresh --file DIR/node.properties",
            "consume plain --from earliest",
            "topic list",
            "topic describe plain",
            "topic alter fresh --set retention.ms=900000",
            "topic add-partitions fresh --to 2",
            "topic trim fresh --partition 0 --before 1 --yes",
            "topic delete fresh",
            "topic list --deleted",
            "topic undelete fresh",
            "partition reassign plain 0 --replicas 1",
            "partition reassign --plan",
            "partition reassign --verify",
            "partition elect plain 0",
            "group list",
            "group describe billing",
            "broker drain 1 --cancel");

    private Outputs() {}

    /** Changes the node's topics and groups, and stops it. */
    static Surface addTo(Surface surface, SingleNode node) {
        ProcessCluster.await("the node is healthy", SingleNode.LIMIT, () -> JsonParser.parseString(
                        node.run("cluster health -o json"))
                .getAsJsonObject()
                .get("healthy")
                .getAsBoolean());
        addCommands(surface, node, COMMANDS);
        surface.of("GET /ready").add(node.get("/ready").orElseThrow().strip());
        addJson(surface.of("GET /state"), node.get("/state").orElseThrow());
        addMetrics(surface, node.get("/metrics").orElseThrow());
        node.stopGracefully();
        addJson(surface.of("log verify"), node.run("log verify DIR/data -o json"));
        return surface;
    }

    static void addCommands(Surface surface, SingleNode node, List<String> commands) {
        // Whether a command needs a confirmation is no part of its output.
        commands.forEach(command -> addJson(surface.of(command.replace(" --yes", "")), node.run(command + " -o json")));
    }

    static void addMetrics(Surface surface, String page) {
        page.lines().filter(line -> line.startsWith("tidemark_")).forEach(line -> {
            Set<String> labels = surface.of("metric " + line.split("[{ ]", 2)[0]);
            LABEL.matcher(line).results().forEach(label -> labels.add(label.group(1)));
        });
    }

    /** Each value of a document with its path, so that a document with more keys has a superset of the lines. */
    static Stream<String> values(JsonElement value) {
        if (value.isJsonObject()) {
            return value.getAsJsonObject().asMap().entrySet().stream()
                    .flatMap(entry -> values(entry.getValue()).map(rest -> "." + entry.getKey() + rest));
        }
        if (value.isJsonArray()) {
            return IntStream.range(0, value.getAsJsonArray().size())
                    .boxed()
                    .flatMap(i -> values(value.getAsJsonArray().get(i)).map(rest -> "[" + i + "]" + rest));
        }
        return Stream.of(" = " + value);
    }

    static void addJson(Set<String> paths, String documents) {
        new JsonStreamParser(documents).forEachRemaining(document -> addPaths(paths, "$", document));
    }

    private static void addPaths(Set<String> paths, String path, JsonElement value) {
        paths.add(path);
        if (value instanceof JsonPrimitive primitive) {
            paths.add(path + (primitive.isString() ? " string" : primitive.isNumber() ? " number" : " boolean"));
        } else if (value.isJsonObject()) {
            value.getAsJsonObject().asMap().forEach((key, child) -> addPaths(paths, path + "." + key, child));
        } else if (value.isJsonArray()) {
            value.getAsJsonArray().forEach(element -> addPaths(paths, path + "[]", element));
        }
    }
}
