// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.ClientQuotaRules;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SecurityTables;
import io.tidemark.security.QuotaEntity;
import io.tidemark.v1.MirrorDigests;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.Quota;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The users, quotas and ACLs with which a standby takes over. A reversal needs them to tell which cluster has changed one since. */
public final class PromotedAccess {
    /** With the carried keys. A failover must fit into one metadata entry. */
    private static final int KEYS_MAX = 28_000;

    private PromotedAccess() {}

    /** Whether a link copies any users, quotas or ACLs. */
    private static boolean isCopied(MirrorLink link) {
        return link.getSpec().getSyncAcls()
                || AccessSync.isEnabled(link.getSpec().getAccess());
    }

    /** Adds them to a link whose promotion begins. The ACLs that it carries need no second digest. */
    public static MirrorLink.Builder record(ClusterImage image, MirrorLink.Builder link) {
        if (!isCopied(link.build())) {
            return link;
        }
        Set<ByteString> carried = new HashSet<>(link.getCarriedList());
        MirrorDigests.Builder state = MirrorDigests.newBuilder();
        image.rows(SecurityTables.USERS).values().stream()
                .filter(user -> carried.contains(Carried.passwordKey(user.getName())))
                .forEach(user -> state.addDigests(Carried.version(user)));
        quotas(image).values().stream()
                .filter(quota -> carried.contains(Carried.key(QuotaEntity.of(quota))))
                .forEach(quota -> state.addDigests(Carried.version(quota)));
        if (link.getSpec().getSyncAcls() || link.getReversesVersion() > 0) {
            image.rows(SecurityTables.ACLS).values().stream()
                    .map(Carried::key)
                    .filter(key -> !carried.contains(key))
                    .forEach(state::addDigests);
        }
        return carried.size() + link.getWithheldAccessCount() + state.getDigestsCount() > KEYS_MAX
                ? link
                : link.setPromotedAccess(state);
    }

    static Map<QuotaEntity, Quota> quotas(ClusterImage image) {
        Map<QuotaEntity, Quota> quotas = new TreeMap<>();
        Stream.concat(
                        image.rows(SecurityTables.QUOTAS).values().stream(),
                        image.rows(ClientQuotaRules.TABLE).values().stream())
                .forEach(quota -> quotas.put(QuotaEntity.of(quota), quota));
        return quotas;
    }
}
