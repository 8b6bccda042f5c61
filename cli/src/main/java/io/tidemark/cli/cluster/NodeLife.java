// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.cluster;

/** Whether the nodes of a local cluster outlive the process that starts them. */
public enum NodeLife {
    /** They stay when that process ends. */
    OWN,
    /** They end when that process does, however it ends. */
    ATTACHED,
    /** As attached, and when stopped gracefully the first leaves an archive of its classes, from which others start fast. */
    RECORDED
}
