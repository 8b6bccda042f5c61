// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import io.tidemark.security.Acls;
import io.tidemark.v1.Acl;
import io.tidemark.v1.Quota;
import io.tidemark.v1.ScramMechanism;
import io.tidemark.v1.ScramVerifier;
import io.tidemark.v1.UserRecord;
import java.util.Comparator;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The tables of users, ACLs and quotas. */
public final class SecurityTables {
    /** Password verifiers by user name. The rows are secret: never log or return them. */
    public static final Table<String, UserRecord> USERS = Table.of("users", UserRecord.parser(), UserRecord::getName);

    /** The set of ACLs. */
    public static final Table<AclKey, Acl> ACLS = Table.of("acls", Acl.parser(), AclKey::new);

    /** Byte rates by user name. */
    public static final Table<String, Quota> QUOTAS = Table.of("quotas", Quota.parser(), Quota::getUser);

    /** The key of the quota for users that have no rate of their own. */
    public static final String DEFAULT_QUOTA = "";

    private SecurityTables() {}

    /** An ACL is its own key. Ordered by resource, then principal. */
    public record AclKey(Acl acl) implements Comparable<AclKey> {
        private static final Comparator<Acl> ORDER = Comparator.comparingInt(Acl::getResourceTypeValue)
                .thenComparing(Acl::getResourceName)
                .thenComparingInt(Acl::getPatternTypeValue)
                .thenComparing(Acl::getPrincipal)
                .thenComparing(Acl::getHost)
                .thenComparingInt(Acl::getOperationValue)
                .thenComparingInt(Acl::getPermissionTypeValue);

        @Override
        public int compareTo(AclKey other) {
            return ORDER.compare(acl, other.acl);
        }

        @Override
        public String toString() {
            return Acls.describe(acl);
        }
    }

    /** Null if no user of this name has a password. */
    public static @Nullable UserRecord user(ClusterImage image, String name) {
        return image.rows(USERS).get(name);
    }

    /** Null if the user has no verifier for the mechanism. */
    public static @Nullable ScramVerifier verifier(ClusterImage image, String name, ScramMechanism mechanism) {
        return image.rows(USERS).getOrDefault(name, UserRecord.getDefaultInstance()).getVerifiersList().stream()
                .filter(verifier -> verifier.getMechanism() == mechanism)
                .findFirst()
                .orElse(null);
    }

    /** The user's own or the default limit in bytes per second; 0 if unlimited. */
    public static long producerByteRate(ClusterImage image, String user) {
        return rate(image.rows(QUOTAS), user, Quota::getProducerByteRate);
    }

    /** The user's own or the default limit in bytes per second; 0 if unlimited. */
    public static long consumerByteRate(ClusterImage image, String user) {
        return rate(image.rows(QUOTAS), user, Quota::getConsumerByteRate);
    }

    private static long rate(Map<String, Quota> quotas, String user, ToLongFunction<Quota> field) {
        long own = field.applyAsLong(quotas.getOrDefault(user, Quota.getDefaultInstance()));
        return own > 0 ? own : field.applyAsLong(quotas.getOrDefault(DEFAULT_QUOTA, Quota.getDefaultInstance()));
    }
}
