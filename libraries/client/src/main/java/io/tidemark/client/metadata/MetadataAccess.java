// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.metadata;

import io.tidemark.v1.ErrorCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Why the client may not see a topic's metadata, according to recent responses. Pure; thread-safe. */
final class MetadataAccess {
    /** One denial proves little, because the node may not have a new ACL yet. */
    static final int CONFIRM_MS = 500;
    /** An older response may predate a new ACL or new credentials. */
    static final int VALID_MS = 1_000;

    private final NodeRejections rejections = new NodeRejections();
    private final Map<String, Denial> denials = new HashMap<>();
    private @Nullable CallFault rejection;
    private long rejectedMs;

    private record Denial(long firstMs, long lastMs) {}

    synchronized void onResponse() {
        rejections.onResponse();
        rejection = null;
    }

    synchronized void onFailure(NodeAddress node, CallFault fault, List<NodeAddress> nodes, long nowMs) {
        if (rejection != null && nowMs - rejectedMs >= VALID_MS) {
            rejections.onResponse();
        }
        rejections.onFailure(node, fault, nowMs);
        rejection = rejections.verdict(nodes, nowMs);
        rejectedMs = nowMs;
    }

    synchronized void onTopic(String topic, ErrorCode error, long nowMs) {
        if (error == ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
            denials.merge(topic, new Denial(nowMs, nowMs), (old, next) -> new Denial(old.firstMs(), nowMs));
        } else {
            denials.remove(topic);
        }
    }

    synchronized @Nullable CallFault failure(String topic, long nowMs) {
        if (rejection != null && nowMs - rejectedMs < VALID_MS) {
            return rejection;
        }
        Denial denial = denials.get(topic);
        if (denial == null || denial.lastMs() - denial.firstMs() < CONFIRM_MS || nowMs - denial.lastMs() >= VALID_MS) {
            return null;
        }
        return new CallFault(
                ErrorCode.ERROR_CODE_NOT_AUTHORIZED,
                "not authorized to access the topic; check its name, or grant access with 'tidemark acl add'",
                false,
                false);
    }
}
