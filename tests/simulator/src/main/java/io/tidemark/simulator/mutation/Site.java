// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import org.objectweb.asm.Type;

/**
 * A method that a mutant changes, including all its overloads.
 *
 * @param className fully qualified class name, with a dollar sign for nested classes
 * @param method name of the method
 * @param change the change to apply
 */
public record Site(String className, String method, Change change) {
    String internalName() {
        return className.replace('.', '/');
    }

    boolean isLongs(String descriptor) {
        return Type.getArgumentTypes(descriptor)[0].equals(Type.LONG_TYPE);
    }
}
