// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Loads the classes that use kafka-clients. They rely on its internal API and therefore on one exact version. An application
 * under test may have another version or none, so the testkit bundles the right jar, which then gets its own class loader.
 */
public final class KafkaClasses {
    static final String VERSION = "4.4.0";

    private static final String BUNDLED_JAR = "META-INF/tidemark/kafka-clients.jar";
    private static final ClassLoader CLASS_PATH = KafkaClasses.class.getClassLoader();

    private static @Nullable ClassLoader loader;

    private KafkaClasses() {}

    /**
     * Instantiates a public class of a subpackage with its no-argument constructor.
     *
     * @param type a type from outside the subpackages
     * @throws IllegalStateException if the right version of kafka-clients is not available
     */
    public static <T> T create(String className, Class<T> type) {
        try {
            return Class.forName(className, true, loader())
                    .asSubclass(type)
                    .getConstructor()
                    .newInstance();
        } catch (IOException | ReflectiveOperationException | LinkageError failed) {
            throw new IllegalStateException("cannot load " + className + ": " + failed, failed);
        }
    }

    /** Whether the class path has the right version. */
    static boolean isOnClassPath() {
        try (InputStream in = CLASS_PATH.getResourceAsStream("kafka/kafka-version.properties")) {
            Properties properties = new Properties();
            if (in != null) {
                properties.load(in);
            }
            return VERSION.equals(properties.getProperty("version"));
        } catch (IOException unreadable) {
            return false;
        }
    }

    private static synchronized ClassLoader loader() throws IOException {
        if (loader == null) {
            loader = isOnClassPath() ? CLASS_PATH : new IsolatedLoader(unpackBundledJar(), CLASS_PATH);
        }
        return loader;
    }

    private static URL unpackBundledJar() throws IOException {
        try (InputStream in = CLASS_PATH.getResourceAsStream(BUNDLED_JAR)) {
            if (in == null) {
                throw new IllegalStateException("Kafka support needs kafka-clients " + VERSION
                        + "; add that version or tidemark-testkit to the class path");
            }
            Path directory = Files.createTempDirectory("tidemark-kafka-clients");
            Path jar = directory.resolve("kafka-clients.jar");
            directory.toFile().deleteOnExit();
            jar.toFile().deleteOnExit();
            Files.copy(in, jar);
            return jar.toUri().toURL();
        }
    }
}
