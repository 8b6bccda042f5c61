// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

/**
 * One result of a check.
 *
 * @param code the kind of finding
 * @param resource what it is about
 * @param message what was found, worded to follow the resource's label: "is under-replicated"
 * @param remedy what the operator should do; empty if no action is needed
 */
public record Finding(FindingCode code, Resource resource, String message, String remedy) {
    /** How urgent the finding is. */
    public Severity severity() {
        return code.severity();
    }

    /** Resource and message as one sentence: "partition orders-0 is under-replicated". */
    public String summary() {
        return resource.label() + " " + message;
    }
}
