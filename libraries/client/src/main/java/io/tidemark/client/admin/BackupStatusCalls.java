// SPDX-License-Identifier: Apache-2.0
package io.tidemark.client.admin;

import io.tidemark.client.metadata.AnyNodeCalls;
import io.tidemark.client.metadata.AnyNodeCalls.Question;
import io.tidemark.v1.AdminServiceGrpc;
import io.tidemark.v1.BackupStatus;
import io.tidemark.v1.ChangeDrillRequest;
import io.tidemark.v1.ChangeDrillResponse;
import io.tidemark.v1.DescribeBackupsRequest;
import io.tidemark.v1.DescribeBackupsResponse;
import io.tidemark.v1.DrillServiceGrpc;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.RecordBackupsRequest;
import io.tidemark.v1.RecordBackupsResponse;
import java.util.List;

/** The admin calls that control drills, and record and describe the results of backups and drills. */
record BackupStatusCalls(AnyNodeCalls calls, int timeoutMs) {
    private static final int STATUSES_PER_REQUEST = 1_000;

    void record(List<BackupStatus> statuses) {
        String what = "record backup results";
        for (int from = 0; from < statuses.size(); from += STATUSES_PER_REQUEST) {
            RecordBackupsRequest request = RecordBackupsRequest.newBuilder()
                    .addAllStatuses(statuses.subList(from, Math.min(statuses.size(), from + STATUSES_PER_REQUEST)))
                    .build();
            Question<RecordBackupsRequest, RecordBackupsResponse> question = new Question<>(
                    what, AdminServiceGrpc.getRecordBackupsMethod(), request, RecordBackupsResponse::getError);
            RecordBackupsResponse response = calls.ask(question, timeoutMs).value();
            AdminErrors.check(what, response.getError(), response.getErrorMessage());
        }
    }

    DescribeBackupsResponse describe() {
        Question<DescribeBackupsRequest, DescribeBackupsResponse> question = new Question<>(
                "describe backups",
                AdminServiceGrpc.getDescribeBackupsMethod(),
                DescribeBackupsRequest.getDefaultInstance(),
                response -> ErrorCode.ERROR_CODE_UNSPECIFIED);
        return calls.ask(question, timeoutMs).value();
    }

    String changeDrill(ChangeDrillRequest step) {
        String what = "leader-loss drill";
        ChangeDrillResponse response = calls.ask(
                        new Question<>(
                                what, DrillServiceGrpc.getChangeDrillMethod(), step, ChangeDrillResponse::getError),
                        timeoutMs)
                .value();
        AdminErrors.check(what, response.getError(), response.getErrorMessage());
        return response.getCanaryTopic();
    }
}
