// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

/**
 * The identity of a caller, such as {@code User:alice} or {@code Node:3}.
 *
 * @param type the kind of identity
 * @param name unique within the type
 */
public record Principal(String type, String name) {
    /** A caller that presented no credential. */
    public static final Principal ANONYMOUS = new Principal("User", "ANONYMOUS");

    /** A client, however it authenticated. */
    public static Principal user(String name) {
        return new Principal("User", name);
    }

    /** A node of this cluster. Only a node certificate yields it. */
    public static Principal node(int nodeId) {
        return new Principal("Node", Integer.toString(nodeId));
    }

    /** Whether this is a node of this cluster. */
    public boolean isNode() {
        return type.equals("Node");
    }

    @Override
    public String toString() {
        return type + ":" + name;
    }
}
