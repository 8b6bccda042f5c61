// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import io.tidemark.security.QuotaEntity;
import io.tidemark.v1.Quota;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The quotas that have a client id, and Kafka's precedence among all quotas (KIP-55). */
public final class ClientQuotaRules {
    /** The quotas with a client id. Those without are in {@link SecurityTables#QUOTAS}. */
    public static final Table<QuotaEntity, Quota> TABLE = Table.of("client_quotas", Quota.parser(), QuotaEntity::of);

    private static final String DEFAULT = SecurityTables.DEFAULT_QUOTA;

    private ClientQuotaRules() {}

    /** The most specific quota in which {@code rate} is set; null if the caller is unlimited. */
    public static @Nullable Quota find(ClusterImage image, String user, String clientId, ToLongFunction<Quota> rate) {
        Map<String, Quota> users = image.rows(SecurityTables.QUOTAS);
        Map<QuotaEntity, Quota> clients = image.rows(TABLE);
        if (users.isEmpty() && clients.isEmpty()) {
            return null;
        }
        for (String name : new String[] {user, DEFAULT}) {
            Quota found = ofClient(clients, name, clientId, rate);
            found = found != null ? found : ifSet(users.get(name), rate);
            if (found != null) {
                return found;
            }
        }
        return ofClient(clients, null, clientId, rate);
    }

    private static @Nullable Quota ofClient(
            Map<QuotaEntity, Quota> clients, @Nullable String user, String clientId, ToLongFunction<Quota> rate) {
        Quota named = ifSet(clients.get(new QuotaEntity(user, clientId)), rate);
        return named != null ? named : ifSet(clients.get(new QuotaEntity(user, DEFAULT)), rate);
    }

    private static @Nullable Quota ifSet(@Nullable Quota quota, ToLongFunction<Quota> rate) {
        return quota != null && rate.applyAsLong(quota) > 0 ? quota : null;
    }
}
