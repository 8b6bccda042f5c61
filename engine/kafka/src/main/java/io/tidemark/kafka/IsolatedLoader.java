// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;

/** Takes kafka-clients from one jar and defines this module's subpackages against it. All else comes from the parent. */
final class IsolatedLoader extends URLClassLoader {
    private static final String MODULE = IsolatedLoader.class.getPackageName() + ".";

    static {
        registerAsParallelCapable();
    }

    IsolatedLoader(URL kafkaClients, ClassLoader parent) {
        super("tidemark-kafka", new URL[] {kafkaClients}, parent);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        boolean inSubpackage = name.startsWith(MODULE) && name.indexOf('.', MODULE.length()) > 0;
        if (!inSubpackage && !name.startsWith("org.apache.kafka.")) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            return inSubpackage ? redefine(name) : findClass(name);
        }
    }

    private Class<?> redefine(String name) throws ClassNotFoundException {
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = in.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException unreadable) {
            throw new ClassNotFoundException(name, unreadable);
        }
    }
}
