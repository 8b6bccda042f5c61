// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import io.netty.util.internal.logging.InternalLogger;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Turns off gRPC's log of HTTP/2 frames, which has passwords, tokens and records. gRPC has no option for it, and writes it at the
 * level DEBUG, which is the default of an unconfigured Logback. Netty's other loggers stay with the application's backend.
 */
public final class FrameLogs extends InternalLoggerFactory {
    private static final Set<String> NAMES =
            Set.of("io.grpc.netty.NettyClientHandler", "io.grpc.netty.NettyServerHandler");

    /** Held here, because java.util.logging forgets the settings of an unreferenced logger. */
    private static final Logger SILENT = Logger.getLogger(FrameLogs.class.getName());

    private final InternalLoggerFactory backend;

    private FrameLogs(InternalLoggerFactory backend) {
        this.backend = backend;
    }

    /** Applies to every later connection of this JVM. Call it for each channel and server, since a framework can replace the factory. */
    public static synchronized void disable() {
        SILENT.setLevel(Level.OFF);
        // Unlike the level, a filter survives a new configuration.
        SILENT.setFilter(record -> false);
        if (!(getDefaultFactory() instanceof FrameLogs)) {
            setDefaultFactory(new FrameLogs(getDefaultFactory()));
        }
    }

    @Override
    protected InternalLogger newInstance(String name) {
        return NAMES.contains(name) ? create(JdkLoggerFactory.INSTANCE, SILENT.getName()) : create(backend, name);
    }

    private static InternalLogger create(InternalLoggerFactory factory, String name) {
        try {
            Method newInstance = InternalLoggerFactory.class.getDeclaredMethod("newInstance", String.class);
            newInstance.setAccessible(true);
            return (InternalLogger) newInstance.invoke(factory, name);
        } catch (ReflectiveOperationException failed) {
            throw new LinkageError("cannot create Netty's logger " + name, failed);
        }
    }
}
