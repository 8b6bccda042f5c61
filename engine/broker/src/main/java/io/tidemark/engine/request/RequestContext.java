// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

/**
 * The sender of a request, and the listener that received it.
 *
 * @param principal the authenticated caller
 * @param listener the protocol that carried the request: {@code grpc}, {@code kafka}, {@code http} or {@code local}
 * @param peer the remote end of the connection as {@code host:port}; memory is shared fairly between peers
 * @param clientId the caller's own unverified label; may be empty
 * @param network the named listener whose addresses a gRPC response may hold; empty for the addresses that nodes use
 * @param followsRedirects whether the caller has asked not to be served the copies of topics that a mirror has moved away
 */
public record RequestContext(
        Principal principal, String listener, String peer, String clientId, String network, boolean followsRedirects) {
    /** A call from within the process, which passed through no listener. */
    public static final RequestContext LOCAL = new RequestContext(Principal.ANONYMOUS, "local", "local", "");

    /** A request whose caller stays with this cluster. */
    public RequestContext(Principal principal, String listener, String peer, String clientId, String network) {
        this(principal, listener, peer, clientId, network, false);
    }

    /** A request that came through no named listener. */
    public RequestContext(Principal principal, String listener, String peer, String clientId) {
        this(principal, listener, peer, clientId, "");
    }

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
