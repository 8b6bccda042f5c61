// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.v1.ControllerTerm;

/** The first command of a controller. */
public record BeginTerm(ControllerTerm term) implements ClusterCommand.Extension {
    /** One line, for the node's log. */
    @Override
    public String toString() {
        return "BeginTerm[id=" + Long.toHexString(term.getId()) + ", previousMs=" + term.getPreviousMs()
                + ", followsStop=" + term.getFollowsStop() + "]";
    }
}
