// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.ControlLimits;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RejectedRequestException;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.v1.AlterConfigsRequest;
import io.tidemark.v1.AlterConfigsResponse;
import io.tidemark.v1.ErrorCode;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and changes this node's log levels (KIP-412). As in Kafka, a change is not stored. Thread-safe; no call blocks. A request
 * that is too large or not permitted throws {@link RejectedRequestException}.
 */
public final class LoggerRequests {
    private static final Logger LOG = LoggerFactory.getLogger(LoggerRequests.class);

    /** A tool may write back every level that it has read. */
    private static final int CHANGES_MAX = 4_096;

    /** A removed level must inherit the parent's new one. */
    private static final Comparator<String> PARENTS_FIRST = Comparator.comparing(
                    (String name) -> !name.equals(LogLevels.ROOT))
            .thenComparing(Comparator.naturalOrder());

    private final int nodeId;
    private final Authorizer authorizer;
    private final @Nullable LogLevels levels;

    public LoggerRequests(int nodeId, Authorizer authorizer) {
        this.nodeId = nodeId;
        this.authorizer = authorizer;
        boolean hasLogback =
                LoggerFactory.getILoggerFactory().getClass().getName().equals("ch.qos.logback.classic.LoggerContext");
        this.levels = hasLogback ? new LogLevels() : null;
    }

    /** The effective level of every logger, in order of name. */
    public Map<String, String> describe(RequestContext context) {
        authorizer.require(context, Permission.CLUSTER_DESCRIBE_CONFIGS, Authorizer.CLUSTER);
        return levels == null ? Map.of() : levels.all();
    }

    /** Applies all changes or none. The request's keys are loggers, and a removed one inherits its parent's level. */
    public AlterConfigsResponse alter(
            RequestContext context, int targetId, AlterConfigsRequest request, boolean validateOnly) {
        authorizer.require(context, Permission.CLUSTER_ALTER_CONFIGS, Authorizer.CLUSTER);
        ControlLimits.check((long) request.getSetCount() + request.getRemoveCount(), CHANGES_MAX, "loggers");
        Map<String, String> changes = new TreeMap<>(PARENTS_FIRST);
        changes.putAll(request.getSetMap());
        request.getRemoveList().forEach(name -> changes.put(name, ""));
        AlterConfigsResponse response = validate(targetId, changes);
        if (validateOnly) {
            return response;
        }
        if (levels != null && response.getError() == ErrorCode.ERROR_CODE_UNSPECIFIED) {
            changes.forEach((name, level) -> {
                // Before the change, which may silence this logger.
                LOG.warn("Setting the log level of {} to {}", name, level.isEmpty() ? "its parent's" : level);
                levels.set(name, level.isEmpty() ? null : level);
            });
        }
        authorizer.audit().changed(context, "AlterLogLevels", request, response.getError());
        return response;
    }

    private AlterConfigsResponse validate(int targetId, Map<String, String> changes) {
        if (targetId != nodeId) {
            return failed(
                    ErrorCode.ERROR_CODE_INVALID_REQUEST,
                    "this is node " + nodeId + "; send the request to node " + targetId);
        } else if (levels == null) {
            return failed(
                    ErrorCode.ERROR_CODE_INVALID_CONFIG,
                    "node " + nodeId + " does not log through Logback; set levels in the application that embeds it");
        }
        for (Map.Entry<String, String> change : changes.entrySet()) {
            String name = change.getKey();
            String level = change.getValue();
            if (!levels.exists(name)) {
                return failed(
                        ErrorCode.ERROR_CODE_INVALID_CONFIG,
                        "node " + nodeId + " has no logger " + quoted(name) + "; describe its loggers for their names");
            } else if (level.isEmpty() && name.equals(LogLevels.ROOT)) {
                return failed(
                        ErrorCode.ERROR_CODE_INVALID_REQUEST, "the root logger has no parent; set a level instead");
            } else if (!level.isEmpty() && !LogLevels.LEVELS.contains(level)) {
                return failed(
                        ErrorCode.ERROR_CODE_INVALID_CONFIG,
                        "the level of " + name + " must be one of " + LogLevels.LEVELS + ", not " + quoted(level));
            } else if (!level.isEmpty() && levels.revealsTraffic(name, level)) {
                return failed(
                        ErrorCode.ERROR_CODE_INVALID_CONFIG,
                        name + " would log credentials and records at " + level
                                + "; only the node's logback.xml can set that");
            } else if (level.isEmpty() && levels.revealsTraffic(name, levels.levelAfter(name, changes))) {
                return failed(
                        ErrorCode.ERROR_CODE_INVALID_CONFIG,
                        name + " would inherit " + levels.levelAfter(name, changes)
                                + " and log credentials and records; raise its parent to INFO first");
            }
        }
        return AlterConfigsResponse.getDefaultInstance();
    }

    private static String quoted(String input) {
        return "'" + input.substring(0, Math.min(input.length(), ControlLimits.NAME_MAX_CHARS)) + "'";
    }

    private static AlterConfigsResponse failed(ErrorCode error, String message) {
        return AlterConfigsResponse.newBuilder()
                .setError(error)
                .setErrorMessage(message)
                .build();
    }
}
