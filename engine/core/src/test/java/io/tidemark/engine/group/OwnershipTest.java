// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.metadata.image.PartitionKey;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class OwnershipTest {
    private static final PartitionKey KEPT = new PartitionKey(new UUID(1, 1), 0);
    private static final PartitionKey REVOKED = new PartitionKey(new UUID(1, 1), 1);

    private final Ownership revoking = Ownership.assumed(assignment(3, List.of(KEPT, REVOKED), List.of()))
            .then(assignment(4, List.of(KEPT), List.of(REVOKED)));

    @Test
    void aPartitionIsOwnedUntilItsRevocationIsConfirmed() {
        assertThat(revoking.coversSince(3, List.of(KEPT, REVOKED))).isTrue();
    }

    @Test
    void aPartitionThatComesBackWithTheConfirmationIsOwnedOnlySinceThen() {
        Ownership again = revoking.then(assignment(6, List.of(KEPT, REVOKED), List.of()));

        assertThat(again.coversSince(3, List.of(KEPT))).isTrue();
        assertThat(again.coversSince(4, List.of(REVOKED))).isFalse();
        assertThat(again.coversSince(6, List.of(REVOKED))).isTrue();
    }

    private static CurrentAssignment assignment(int epoch, List<PartitionKey> assigned, List<PartitionKey> revoking) {
        return new CurrentAssignment(epoch, 0, epoch, new TreeSet<>(assigned), new TreeSet<>(revoking));
    }
}
