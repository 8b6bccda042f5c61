// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.remote;

import io.tidemark.metadata.control.HealthGrade;
import io.tidemark.metadata.control.HealthReport;
import io.tidemark.v1.BrokerHeartbeatsRequest;
import io.tidemark.v1.CheckGrade;
import java.util.SortedMap;
import java.util.TreeMap;

/** Encodes and decodes the health report in a heartbeat. */
final class HealthWire {
    private HealthWire() {}

    /** A heartbeat that holds only this report so far. */
    static BrokerHeartbeatsRequest.Builder write(HealthReport report) {
        BrokerHeartbeatsRequest.Builder request = BrokerHeartbeatsRequest.newBuilder()
                .setStorage(toWire(report.storage()))
                .setDiskFull(report.diskFull());
        report.peers().forEach((peer, grade) -> request.putPeers(peer, toWire(grade)));
        return request;
    }

    static HealthReport read(BrokerHeartbeatsRequest request) {
        SortedMap<Integer, HealthGrade> peers = new TreeMap<>();
        request.getPeersMap().entrySet().stream()
                .limit(HealthReport.MAX_PEERS)
                .forEach(peer -> peers.put(peer.getKey(), fromWire(peer.getValue())));
        return new HealthReport(fromWire(request.getStorage()), peers, request.getDiskFull());
    }

    private static CheckGrade toWire(HealthGrade grade) {
        return switch (grade) {
            case OK -> CheckGrade.CHECK_GRADE_UNSPECIFIED;
            case SLOW -> CheckGrade.CHECK_GRADE_SLOW;
            case FAILED -> CheckGrade.CHECK_GRADE_FAILED;
        };
    }

    private static HealthGrade fromWire(CheckGrade grade) {
        return switch (grade) {
            case CHECK_GRADE_UNSPECIFIED -> HealthGrade.OK;
            case CHECK_GRADE_SLOW, UNRECOGNIZED -> HealthGrade.SLOW;
            case CHECK_GRADE_FAILED -> HealthGrade.FAILED;
        };
    }
}
