// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.admin;

/**
 * All admin operations of a broker. Thread-safe. They may block briefly, so do not call them on a network thread. A request
 * that is malformed or not permitted throws {@link io.tidemark.engine.request.RejectedRequestException}; every other
 * error is returned in the response.
 */
public record AdminRequests(
        TopicRequests topics,
        ConfigRequests configs,
        ClusterRequests cluster,
        BackupRequests backups,
        SecurityRequests security) {
    /** Creates the operations of one broker. */
    public AdminRequests(AdminBackend backend) {
        this(
                new TopicRequests(backend),
                new ConfigRequests(backend),
                new ClusterRequests(backend),
                new BackupRequests(backend),
                new SecurityRequests(backend));
    }
}
