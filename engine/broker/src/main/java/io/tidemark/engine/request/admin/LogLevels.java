// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The levels of this process's loggers, with Kafka's names for them. An application that embeds a node may lack Logback. */
final class LogLevels {
    static final String ROOT = "root";
    static final List<String> LEVELS = List.of("FATAL", "ERROR", "WARN", "INFO", "DEBUG", "TRACE");

    /** Below INFO, these print the traffic, which includes passwords, tokens and records. S3's signers print the session token. */
    private static final List<String> WIRE_LOGGERS = List.of(
            "io.grpc.netty",
            "org.apache.ratis.thirdparty.io.grpc.netty",
            "software.amazon.awssdk.http.auth",
            "software.amazon.awssdk.auth.signer");

    private final LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();

    /** The effective level of every logger. */
    SortedMap<String, String> all() {
        SortedMap<String, String> levels = new TreeMap<>();
        for (Logger logger : context.getLoggerList()) {
            levels.put(
                    logger.getName().equals(Logger.ROOT_LOGGER_NAME) ? ROOT : logger.getName(),
                    nameOf(logger.getEffectiveLevel()));
        }
        return levels;
    }

    boolean exists(String name) {
        return name.equals(ROOT) || (!name.equals(Logger.ROOT_LOGGER_NAME) && context.exists(name) != null);
    }

    boolean revealsTraffic(String name, String level) {
        return isVerbose(levelOf(level)) && WIRE_LOGGERS.stream().anyMatch(wire -> isWithin(name, wire));
    }

    /**
     * The level that a logger would have after the changes, if the loggers of the traffic were not protected.
     *
     * @param changes levels by logger; an empty one is removed
     */
    String levelAfter(String name, Map<String, String> changes) {
        for (String each = name; ; each = each.contains(".") ? each.substring(0, each.lastIndexOf('.')) : ROOT) {
            Level own = context.getLogger(each).getLevel();
            String level = changes.getOrDefault(each, own == null ? "" : nameOf(own));
            if (!level.isEmpty() || each.equals(ROOT)) {
                return level;
            }
        }
    }

    /**
     * Sets a level, or with null lets the logger inherit one. A logger of the traffic that would become verbose through a parent
     * keeps its level instead.
     */
    void set(String name, @Nullable String level) {
        synchronized (context) {
            Map<String, String> change = Map.of(name, level == null ? "" : level);
            List<Logger> endangered = WIRE_LOGGERS.stream()
                    .filter(wire -> revealsTraffic(wire, levelAfter(wire, change)))
                    .map(context::getLogger)
                    .filter(wire -> !isVerbose(wire.getEffectiveLevel()))
                    .toList();
            // They are pinned first, since other threads log in the meantime.
            endangered.forEach(wire -> wire.setLevel(wire.getEffectiveLevel()));
            Logger logger = context.getLogger(name);
            if (!endangered.contains(logger)) {
                logger.setLevel(level == null ? null : levelOf(level));
            }
        }
    }

    private static boolean isWithin(String name, String ancestor) {
        return (name + ".").startsWith(ancestor + ".");
    }

    private static String nameOf(Level level) {
        return level.equals(Level.OFF) ? "FATAL" : level.toInt() < Level.TRACE_INT ? "TRACE" : level.toString();
    }

    private static boolean isVerbose(Level level) {
        return !level.isGreaterOrEqual(Level.INFO);
    }

    /** Nothing is logged as FATAL, which Logback does not have. */
    private static Level levelOf(String name) {
        return name.equals("FATAL") ? Level.OFF : Level.toLevel(name);
    }
}
