// SPDX-License-Identifier: Apache-2.0
package io.tidemark.repair;

/** The person who runs a repair, and who learns how it goes. */
public interface Operator {
    /** Reports something that the repair leaves out or could not check. */
    void warn(String text);

    /** Reports a step. */
    void news(String text);

    /** Replaces the last report of progress. */
    void progress(String text);

    /** Withdraws the last report of progress. */
    void clearProgress();

    /** Runs work that a request to stop must wait for. Such a request gets the warning. */
    void runToEnd(Runnable work, String warning);
}
