// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.coordinator.TransactionHost;
import io.tidemark.engine.transaction.Results;
import io.tidemark.engine.transaction.StateRecord;
import io.tidemark.engine.transaction.Transactions;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ListTransactionsRequest;
import io.tidemark.v1.ListTransactionsResponse;
import io.tidemark.v1.TransactionInfo;
import io.tidemark.v1.TransactionRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TransactionViewsTest {
    /** About 3 MB. */
    private final List<String> ids = IntStream.range(1_000, 4_000)
            .mapToObj(number -> number + "x".repeat(1_000))
            .toList();

    private final TransactionViews views =
            new TransactionViews(() -> ClusterImage.EMPTY, Authorizer.ALLOW_ALL, Clock.system());

    private ListTransactionsResponse list(ListTransactionsRequest.Builder request) {
        Transactions[] states = {Transactions.NONE, Transactions.NONE};
        for (int index = 0; index < ids.size(); index++) {
            states[index % 2] =
                    states[index % 2].with(new StateRecord.Id(ids.get(index), TransactionRecord.getDefaultInstance()));
        }
        return views.listing(
                RequestContext.LOCAL, request.build(), new TransactionHost.Read(Results.DONE, List.of(states)));
    }

    @Test
    void aLargeListingWithoutPagesIsRefusedAndNotCutShort() {
        ListTransactionsResponse response = list(ListTransactionsRequest.newBuilder());

        assertThat(response.getError()).isEqualTo(ErrorCode.ERROR_CODE_INVALID_REQUEST);
        assertThat(response.getErrorMessage()).contains("page_size");
        assertThat(response.getTransactionsCount()).isZero();
    }

    @Test
    void pagesAreLimitedInSizeAndHoldEachIdOnceInOrder() {
        for (int pageSize : List.of(1_000, 10_000)) {
            ListTransactionsRequest.Builder request =
                    ListTransactionsRequest.newBuilder().setPageSize(pageSize);
            List<String> listed = new ArrayList<>();
            ListTransactionsResponse page;
            do {
                page = list(request);
                assertThat(page.getTransactionsCount()).isBetween(1, pageSize);
                assertThat(page.toBuilder().clearHasMore().build().getSerializedSize())
                        .isLessThanOrEqualTo(TransactionViews.LISTING_MAX_BYTES);
                page.getTransactionsList().stream()
                        .map(TransactionInfo::getTransactionalId)
                        .forEach(listed::add);
                request.setAfterTransactionalId(listed.get(listed.size() - 1));
            } while (page.getHasMore());

            assertThat(listed.equals(ids)).as("all ids in order").isTrue();
        }
    }
}
