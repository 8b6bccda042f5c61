// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** A change to a {@link ClassicGroup}. A null value is a tombstone. */
public sealed interface ClassicRecord extends GroupRecord {
    /** The rebalance state. */
    record State(String groupId, @Nullable ClassicState value) implements ClassicRecord {}

    /** A member. */
    record Joined(String groupId, String memberId, @Nullable ClassicMember value) implements ClassicRecord {}

    /** A member's assignment. */
    record Assignment(
            String groupId, String memberId, @Nullable ByteString value) implements ClassicRecord {}
}
