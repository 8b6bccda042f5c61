// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore;

import io.tidemark.client.admin.GroupAdmin;

/** A restore's target that can have share groups and group configs. */
interface GroupTarget {
    /** The target closes it. */
    GroupAdmin groupAdmin();

    /** Whether it refuses the requests that its ACLs deny. */
    boolean enforcesAcls();
}
