// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

/** Quotas for the tests of other packages. */
public final class TestQuotas {
    private TestQuotas() {}

    /** A request quota whose rate is in nanoseconds per second. */
    public static RequestTimeQuota requestTime(ByteRateQuota time) {
        return new RequestTimeQuota(time);
    }
}
