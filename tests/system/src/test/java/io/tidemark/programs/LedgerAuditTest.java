// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.programs.LedgerAudit.Entry;
import io.tidemark.programs.LedgerAudit.Payment;
import java.util.List;
import org.junit.jupiter.api.Test;

class LedgerAuditTest {
    private static final List<Payment> INPUT =
            List.of(new Payment(1, "a", 5), new Payment(2, "a", 5), new Payment(3, "b", 7));

    @Test
    void paymentsMayBeBookedInAnyOrder() {
        assertThat(problems(new Entry(3, "b", 7), new Entry(2, "a", 5), new Entry(1, "a", 10)))
                .isEmpty();
    }

    @Test
    void aLostPaymentIsFound() {
        assertThat(problems(new Entry(1, "a", 5), new Entry(3, "b", 7)))
                .containsExactly("payment 2 is not booked", "the totals are {a=5, b=7} instead of {a=10, b=7}");
    }

    @Test
    void aDoubledPaymentIsFoundEvenIfALostOneEvensOutTheTotal() {
        assertThat(problems(new Entry(1, "a", 5), new Entry(1, "a", 10), new Entry(3, "b", 7)))
                .containsExactly("payment 1 is booked twice", "payment 2 is not booked");
    }

    @Test
    void aStoreThatAlreadyHeldAPaymentIsFound() {
        assertThat(problems(new Entry(1, "a", 5), new Entry(2, "a", 15), new Entry(3, "b", 7)))
                .containsExactly("payment 2 a 5 raised a by 10", "the totals are {a=15, b=7} instead of {a=10, b=7}");
    }

    @Test
    void anEntryWhosePaymentDidNotSurviveIsFound() {
        assertThat(problems(new Entry(1, "a", 5), new Entry(2, "a", 10), new Entry(3, "b", 7), new Entry(4, "b", 9)))
                .contains("payment 4 is booked, but is not in the input");
    }

    private static List<String> problems(Entry... ledger) {
        return LedgerAudit.problems(INPUT, List.of(ledger));
    }
}
