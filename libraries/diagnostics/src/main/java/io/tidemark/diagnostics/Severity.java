// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

/** How urgent a finding is, in ascending order. */
public enum Severity {
    /** No action is needed. */
    INFO,
    /** An ordinary failure would lose records or stop writes. */
    WARNING,
    /** Records can be lost or requests are rejected now, or would be after the operation that was checked. */
    ERROR
}
