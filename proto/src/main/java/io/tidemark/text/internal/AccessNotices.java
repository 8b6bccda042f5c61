// SPDX-License-Identifier: Apache-2.0
package io.tidemark.text.internal;

import java.util.List;

/** The notices of a reversal about changes of users, quotas and ACLs that only the old source has. */
public final class AccessNotices {
    /** How each of them begins. */
    public static final String PREFIX = "Access differs: ";

    private AccessNotices() {}

    public static boolean areAmong(List<String> notices) {
        return notices.stream().anyMatch(notice -> notice.startsWith(PREFIX));
    }
}
