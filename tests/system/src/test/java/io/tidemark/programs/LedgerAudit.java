// SPDX-License-Identifier: Apache-2.0
package io.tidemark.programs;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Compares the output of the Streams application {@code Ledger} with its input. */
final class LedgerAudit {
    record Payment(int id, String account, long amount) {
        static Payment parse(String value) {
            String[] fields = value.split(" ", -1);
            return new Payment(Integer.parseInt(fields[0]), fields[1], Long.parseLong(fields[2]));
        }

        String value() {
            return id + " " + account + " " + amount;
        }
    }

    /** An account's total after the payment with this id. */
    record Entry(int id, String account, long total) {
        static Entry parse(String account, String value) {
            String[] fields = value.split(" ", -1);
            return new Entry(Integer.parseInt(fields[0]), account, Long.parseLong(fields[1]));
        }
    }

    private LedgerAudit() {}

    /** Empty if each payment has one entry, which raises its account by its amount. An account's entries must be in log order. */
    static List<String> problems(List<Payment> input, List<Entry> ledger) {
        List<String> problems = new ArrayList<>();
        Map<Integer, Payment> payments = new HashMap<>();
        for (Payment payment : input) {
            if (payments.put(payment.id(), payment) != null) {
                problems.add("payment " + payment.id() + " is in the input twice");
            }
        }
        Set<Integer> booked = new HashSet<>();
        Map<String, Long> totals = new HashMap<>();
        for (Entry entry : ledger) {
            Payment payment = payments.get(entry.id());
            long step = entry.total() - totals.getOrDefault(entry.account(), 0L);
            totals.put(entry.account(), entry.total());
            if (payment == null) {
                problems.add("payment " + entry.id() + " is booked, but is not in the input");
            } else if (!booked.add(entry.id())) {
                problems.add("payment " + entry.id() + " is booked twice");
            } else if (!payment.equals(new Payment(entry.id(), entry.account(), step))) {
                problems.add("payment " + payment.value() + " raised " + entry.account() + " by " + step);
            }
        }
        input.stream()
                .filter(payment -> !booked.contains(payment.id()))
                .forEach(payment -> problems.add("payment " + payment.id() + " is not booked"));
        if (!lastTotals(ledger).equals(sums(input))) {
            problems.add("the totals are " + lastTotals(ledger) + " instead of " + sums(input));
        }
        return problems;
    }

    static Map<String, Long> sums(List<Payment> input) {
        Map<String, Long> sums = new TreeMap<>();
        input.forEach(payment -> sums.merge(payment.account(), payment.amount(), Long::sum));
        return sums;
    }

    static Map<String, Long> lastTotals(List<Entry> entries) {
        Map<String, Long> totals = new TreeMap<>();
        entries.forEach(entry -> totals.put(entry.account(), entry.total()));
        return totals;
    }
}
