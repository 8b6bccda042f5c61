// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.metadata.image.ClientQuotaRules;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.v1.Quota;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The allowance that a caller is charged to.
 *
 * @param name the same for all callers that share the allowance
 * @param rate units per second, positive
 * @param invented whether a default matched the client id, so that the caller gets another allowance for each id
 */
record QuotaAccount(String name, long rate, boolean invented) {
    /** Kafka allows 32,767 characters. */
    private static final int CLIENT_ID_KEPT_CHARS = 64;

    /** Finds a caller's account; null if it is unlimited. */
    @FunctionalInterface
    interface Lookup {
        @Nullable
        QuotaAccount of(RequestContext caller);
    }

    static @Nullable QuotaAccount find(ClusterImage image, RequestContext caller, ToLongFunction<Quota> rate) {
        String user = caller.principal().name();
        Quota quota = ClientQuotaRules.find(image, user, caller.clientId(), rate);
        if (quota == null) {
            return null;
        }
        String name =
                quota.hasClientId() ? (quota.getAllUsers() ? "" : user) + "\n" + shortened(caller.clientId()) : user;
        return new QuotaAccount(
                name,
                rate.applyAsLong(quota),
                quota.hasClientId() && quota.getClientId().isEmpty());
    }

    /** The end of the name that stands for the client id; empty if all of a user's clients share the allowance. */
    String clientPart() {
        return name.contains("\n") ? name.substring(name.indexOf('\n')) : "";
    }

    private static String shortened(String clientId) {
        return clientId.length() <= CLIENT_ID_KEPT_CHARS
                ? clientId
                : clientId.substring(0, CLIENT_ID_KEPT_CHARS) + clientId.hashCode();
    }
}
