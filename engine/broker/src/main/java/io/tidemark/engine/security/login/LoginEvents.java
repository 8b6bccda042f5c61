// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.login;

/** Receives what the metrics and the audit log record about authentication. Thread-safe and never blocks. */
public interface LoginEvents {
    /** A request was admitted. */
    void onRequest(Peer peer, Session session);

    /** A login failed or has to be retried. The user is the unverified name that the caller gave, or empty. */
    void onFailure(Peer peer, String user, LoginException failure);
}
