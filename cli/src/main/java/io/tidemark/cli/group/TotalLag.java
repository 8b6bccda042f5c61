// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.group;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.TopicPartition;
import io.tidemark.client.admin.GroupAdmin;
import io.tidemark.client.admin.GroupLag;
import io.tidemark.client.admin.GroupStarts;
import io.tidemark.v1.CommittedOffset;
import io.tidemark.v1.DescribeGroupResponse;
import io.tidemark.v1.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A group's lag over all its partitions.
 *
 * @param records null if it is unknown; an incomplete total is never 0
 * @param isComplete whether it covers every partition
 */
record TotalLag(@Nullable Long records, boolean isComplete) {
    private static final TotalLag UNKNOWN = new TotalLag(null, false);
    private static final int THREADS = 4;

    /** Fails unless the cause is a missing permission, or a group that was deleted after the listing. */
    static TotalLag of(GroupAdmin admin, String groupId) {
        try {
            return of(admin, admin.describeGroup(groupId));
        } catch (TidemarkException e) {
            if (e.code() != ErrorCode.ERROR_CODE_GROUP_NOT_FOUND && e.code() != ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
                throw e;
            }
            return UNKNOWN;
        }
    }

    /** A partition that is assigned but has no commit has a known lag only if it holds no records. */
    private static TotalLag of(GroupAdmin admin, DescribeGroupResponse group) {
        List<CommittedOffset> starts = GroupStarts.withoutCommit(group);
        Set<TopicPartition> uncommitted = starts.stream()
                .map(start -> new TopicPartition(start.getTopic(), start.getPartition()))
                .collect(Collectors.toSet());
        DescribeGroupResponse.Builder fromStart = group.toBuilder().addAllOffsets(starts);
        long records = 0;
        boolean isComplete =
                !group.getHidesTopics() && (fromStart.getOffsetsCount() > 0 || group.getMembersCount() == 0);
        for (Map.Entry<TopicPartition, GroupLag> lag :
                admin.lag(fromStart.build()).entrySet()) {
            if (uncommitted.contains(lag.getKey())) {
                isComplete &= lag.getValue().records() == 0;
            } else {
                records += lag.getValue().records();
                isComplete &= lag.getValue().committedOffset() <= lag.getValue().endOffset();
            }
        }
        return isComplete || records > 0 ? new TotalLag(records, isComplete) : UNKNOWN;
    }

    /** The totals in the order of the groups. One that fails, or is not ready within the time, is unknown. */
    static List<TotalLag> within(long timeMs, GroupAdmin admin, List<String> groupIds) throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS, task -> {
            Thread thread = new Thread(task, "group-lag");
            thread.setDaemon(true);
            return thread;
        });
        try {
            List<Callable<TotalLag>> searches = groupIds.stream()
                    .<Callable<TotalLag>>map(groupId -> () -> of(admin, groupId))
                    .toList();
            List<TotalLag> totals = new ArrayList<>();
            for (Future<TotalLag> search : threads.invokeAll(searches, timeMs, TimeUnit.MILLISECONDS)) {
                try {
                    totals.add(search.get());
                } catch (ExecutionException | CancellationException unavailable) {
                    totals.add(UNKNOWN);
                }
            }
            return totals;
        } finally {
            threads.shutdownNow();
        }
    }
}
