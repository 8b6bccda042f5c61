// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

/**
 * Who sent a request, and over which listener.
 *
 * @param principal the authenticated caller
 * @param listener name of the listener that received the request
 * @param peer the remote end of the connection as {@code host:port}; memory is shared fairly between peers
 * @param clientId the caller's own unverified label; may be empty
 */
public record RequestContext(Principal principal, String listener, String peer, String clientId) {
    /** A call from within the process, which passed through no listener. */
    public static final RequestContext LOCAL = new RequestContext(Principal.ANONYMOUS, "local", "local", "");

    /** Whether the node itself makes the call. Such calls are exempt from ACLs. */
    public boolean isLocal() {
        return listener.equals(LOCAL.listener);
    }

    /** The peer's IP address, without brackets, zone or port. */
    public String host() {
        int start = peer.startsWith("[") ? 1 : 0;
        int zone = peer.indexOf('%');
        int end = zone >= 0 ? zone : peer.lastIndexOf(start == 1 ? ']' : ':');
        return end < 0 ? peer : peer.substring(start, end);
    }
}
