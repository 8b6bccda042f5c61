// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin.internal;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.List;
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
            Level level = logger.getEffectiveLevel();
            levels.put(
                    logger.getName().equals(Logger.ROOT_LOGGER_NAME) ? ROOT : logger.getName(),
                    level.equals(Level.OFF) ? "FATAL" : level.toInt() < Level.TRACE_INT ? "TRACE" : level.toString());
        }
        return levels;
    }

    boolean exists(String name) {
        return name.equals(ROOT) || (!name.equals(Logger.ROOT_LOGGER_NAME) && context.exists(name) != null);
    }

    boolean revealsTraffic(String name, String level) {
        return isVerbose(levelOf(level)) && WIRE_LOGGERS.stream().anyMatch(wire -> (name + ".").startsWith(wire + "."));
    }

    /** Sets a level, or with null lets the logger inherit one. The loggers of the traffic never become verbose through it. */
    void set(String name, @Nullable String level) {
        synchronized (context) {
            List<Logger> quiet = WIRE_LOGGERS.stream()
                    .map(context::getLogger)
                    .filter(wire -> !isVerbose(wire.getEffectiveLevel()))
                    .toList();
            Logger logger = context.getLogger(name);
            Level wanted = level == null ? null : levelOf(level);
            // They are pinned first, since other threads log in the meantime.
            quiet.forEach(wire -> wire.setLevel(wire.getEffectiveLevel()));
            if (wanted != null || !quiet.contains(logger)) {
                logger.setLevel(wanted);
            }
        }
    }

    private static boolean isVerbose(Level level) {
        return !level.isGreaterOrEqual(Level.INFO);
    }

    /** Nothing is logged as FATAL, which Logback does not have. */
    private static Level levelOf(String name) {
        return name.equals("FATAL") ? Level.OFF : Level.toLevel(name);
    }
}
