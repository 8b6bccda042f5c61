// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Loads all classes of this project again, those of a mutant rewritten; everything else comes from the parent. */
public final class MutantClassLoader extends ClassLoader {
    private static final String PROJECT = "io.tidemark.";

    static {
        registerAsParallelCapable();
    }

    private final Mutant mutant;
    private final List<Path> folders;
    private final MutantRewriter rewriter;

    /** Over the loader that this class came from. */
    public MutantClassLoader(Mutant mutant) {
        this(mutant, List.of());
    }

    /** Also searches {@code folders} for classes that are not on the class path. */
    public MutantClassLoader(Mutant mutant, List<Path> folders) {
        super(MutantClassLoader.class.getClassLoader());
        this.mutant = mutant;
        this.folders = folders;
        this.rewriter = new MutantRewriter(mutant);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(PROJECT)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : define(name);
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        byte[] bytes = bytesOf(name);
        byte[] changed = mutant.concerns(name.replace('.', '/')) ? rewriter.rewrite(bytes) : bytes;
        return defineClass(name, changed, 0, changed.length);
    }

    private byte[] bytesOf(String name) throws ClassNotFoundException {
        String file = name.replace('.', '/') + ".class";
        try (InputStream in = getParent().getResourceAsStream(file)) {
            Path further = folders.stream()
                    .map(folder -> folder.resolve(file))
                    .filter(Files::exists)
                    .findFirst()
                    .orElse(null);
            if (in == null && further == null) {
                throw new ClassNotFoundException(name);
            }
            return in == null && further != null ? Files.readAllBytes(further) : in.readAllBytes();
        } catch (IOException failed) {
            throw new ClassNotFoundException(name, failed);
        }
    }
}
