// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.CommandAnswer;
import io.tidemark.v1.ErrorCode;

/** The results of commands that the quorum has not answered. Clients see the cause, so an exception's text belongs in the node's log. */
public final class FailedCommand {
    private FailedCommand() {}

    /** The command may have reached the metadata log. */
    public static CommandAnswer unknown(String cause) {
        return CommandAnswer.failed(
                ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE,
                "the change was not confirmed, because " + cause
                        + "; it may still be applied, so check for it, and retry if it is missing",
                -1);
    }

    /** The command has not reached the metadata log. */
    public static CommandAnswer notApplied(ErrorCode error, String cause, String remedy) {
        return CommandAnswer.failed(error, "the change was not applied, because " + cause + "; " + remedy, -1);
    }
}
