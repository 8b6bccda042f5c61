// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import com.google.protobuf.ByteString;
import io.tidemark.v1.Acl;
import io.tidemark.v1.Quota;
import io.tidemark.v1.UserRecord;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a link has read of its source's users. None of it is trusted to be valid.
 *
 * @param users null if the link copies no passwords, or the source cannot export them
 * @param returning the keys of what the source itself copies from the link's cluster
 */
public record SourceAccess(
        @Nullable List<UserRecord> users, List<Quota> quotas, List<Acl> acls, Set<ByteString> returning) {
    /** Omits the verifiers. */
    @Override
    public String toString() {
        return "SourceAccess";
    }
}
