// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.TransactionAdmin;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.console.http.Query;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ListTransactionsRequest;
import io.tidemark.v1.TransactionInfo;
import io.tidemark.v1.TransactionState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The unfinished transactions that the caller may describe, oldest first.
 *
 * @param described the oldest ones, with their partitions and groups
 * @param omitted how many younger ones there are
 */
record OpenTransactions(List<TransactionInfo> described, int omitted) {
    /** Each costs a request to its coordinator. */
    private static final int DESCRIBED_MAX = 200;

    private static final long DESCRIBE_MS = 3_000;
    private static final int NAMES_MAX = 10;
    private static final List<TransactionState> UNFINISHED = List.of(
            TransactionState.TRANSACTION_STATE_ONGOING,
            TransactionState.TRANSACTION_STATE_PREPARE_COMMIT,
            TransactionState.TRANSACTION_STATE_PREPARE_ABORT);

    record Written(String topic, List<Integer> partitions, int partitionCount) {}

    record Row(
            String id,
            String state,
            long producerId,
            int epoch,
            long openMs,
            long timeoutMs,
            List<Written> topics,
            int topicCount,
            List<String> groups,
            int groupCount) {}

    record View(Page<Row> page, int omitted) {}

    static OpenTransactions read(TransactionAdmin admin) {
        List<TransactionInfo> listed =
                admin
                        .list(ListTransactionsRequest.newBuilder()
                                .addAllStates(UNFINISHED)
                                .build())
                        .stream()
                        .sorted(Comparator.comparingLong(TransactionInfo::getStartTimeMs))
                        .toList();
        long deadlineMs = MonotonicClock.nowMs() + DESCRIBE_MS;
        List<TransactionInfo> described = new ArrayList<>();
        int asked = 0;
        while (asked < Math.min(listed.size(), DESCRIBED_MAX) && MonotonicClock.nowMs() < deadlineMs) {
            try {
                TransactionInfo transaction = admin.describe(listed.get(asked++).getTransactionalId());
                if (UNFINISHED.contains(transaction.getState())) {
                    described.add(transaction);
                }
            } catch (TidemarkException e) {
                // It has ended and expired since it was listed.
                if (e.code() != ErrorCode.ERROR_CODE_TRANSACTIONAL_ID_NOT_FOUND) {
                    throw e;
                }
            }
        }
        described.sort(Comparator.comparingLong(TransactionInfo::getStartTimeMs));
        return new OpenTransactions(List.copyOf(described), listed.size() - asked);
    }

    /** Those whose id, topics or groups match the search text. */
    View page(Query query) {
        long nowMs = System.currentTimeMillis();
        List<TransactionInfo> matching = described.stream()
                .filter(each -> query.matches(each.getTransactionalId())
                        || each.getPartitionsList().stream().anyMatch(topic -> query.matches(topic.getTopic()))
                        || each.getGroupsList().stream().anyMatch(query::matches))
                .toList();
        return new View(Page.of(matching, query).map(each -> row(each, nowMs)), omitted);
    }

    private static Row row(TransactionInfo transaction, long nowMs) {
        return new Row(
                transaction.getTransactionalId(),
                Values.label(transaction.getState(), "TRANSACTION_STATE_", "unknown"),
                transaction.getProducer().getProducerId(),
                transaction.getProducer().getEpoch(),
                Math.max(0, nowMs - transaction.getStartTimeMs()),
                transaction.getTimeoutMs(),
                transaction.getPartitionsList().stream()
                        .limit(NAMES_MAX)
                        .map(topic -> new Written(
                                topic.getTopic(),
                                topic.getPartitionsList().stream()
                                        .sorted()
                                        .limit(NAMES_MAX)
                                        .toList(),
                                topic.getPartitionsCount()))
                        .toList(),
                transaction.getPartitionsCount(),
                transaction.getGroupsList().stream().limit(NAMES_MAX).toList(),
                transaction.getGroupsCount());
    }
}
