// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

import java.util.List;

/**
 * The result of {@link Diagnostics#report}.
 *
 * @param timeMs the cluster's clock, milliseconds since 1970-01-01 UTC
 * @param stale whether the quorum is down, so that the report rests on one node's last known metadata
 * @param findings current problems, risky settings and tolerated failures
 * @param topics the safety of each topic, in order of name
 */
public record DoctorReport(long timeMs, boolean stale, List<Finding> findings, List<TopicSafety> topics) {}
