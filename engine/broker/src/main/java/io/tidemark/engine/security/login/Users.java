// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

import io.tidemark.v1.ScramMechanism;
import io.tidemark.v1.ScramVerifier;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The cluster's password users, as this node knows them now. Thread-safe and never blocks. */
public interface Users {
    /** False until the node's metadata has caught up; an older image may lack a user or hold a removed one. */
    boolean isReady();

    /** Null if the user does not exist or has no password for the mechanism. */
    @Nullable
    ScramVerifier verifier(String user, ScramMechanism mechanism);

    /** Every mechanism, starting with the one whose verifier was set last for this user. */
    List<ScramMechanism> newestFirst(String user);

    /** Bytes that all nodes share and strangers do not know; never empty. The salts of unknown users derive from them. */
    byte[] decoyKey();
}
