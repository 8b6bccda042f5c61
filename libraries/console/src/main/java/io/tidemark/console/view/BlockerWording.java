// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

/**
 * What the console and the command say about a cause.
 *
 * @param what has placeholders in braces, which the console turns into links: places, offsets, member, transaction, age and timeout
 * @param remedy may have the same placeholders
 */
record BlockerWording(String label, String what, String remedy) {
    static BlockerWording of(Blockers.Cause cause, boolean isNamed, boolean isShared) {
        String ending = isNamed
                ? " It times out after {timeout}; 'tidemark transaction abort' ends it now."
                : " It has just begun or ended, or you may not describe its transactional id.";
        return switch (cause) {
            case TRANSACTION ->
                isShared
                        ? new BlockerWording(
                                "Blocked",
                                "{transaction} is one of several that together block {offsets} of {places}.",
                                "A read_committed consumer stops at the first record of each until it ends." + ending)
                        : new BlockerWording(
                                "Blocked",
                                "{transaction} blocks {offsets} of {places}.",
                                "A read_committed consumer stops there until the transaction ends." + ending);
            case PENDING_OFFSETS ->
                new BlockerWording(
                        "Pending",
                        "{transaction} has sent offsets for this group.",
                        "A consumer that takes over their partitions waits until the transaction ends." + ending);
            case OFFLINE, RESTORING, BEYOND_END, DELETED, UNDER_MIN_ISR -> ofLog(cause);
            case NO_MEMBERS, REVOKING, REBALANCING, AWAY, UNASSIGNED, NO_COMMITS, NO_FIRST_COMMIT -> ofMembers(cause);
        };
    }

    private static BlockerWording ofLog(Blockers.Cause cause) {
        return switch (cause) {
            case OFFLINE ->
                new BlockerWording(
                        "Offline",
                        "There is no leader for {places}.",
                        "Restart a broker that has a replica; 'tidemark doctor' names it.");
            case RESTORING ->
                new BlockerWording(
                        "Restoring",
                        "A restore is still writing {places}.",
                        "The topic can be read when the restore is complete.");
            case BEYOND_END ->
                new BlockerWording(
                        "Past the end",
                        "The committed offset is beyond the end of {places}.",
                        "A consumer that starts there applies auto.offset.reset. Choose an offset with 'tidemark group reset'.");
            case DELETED ->
                new BlockerWording(
                        "Deleted",
                        "The group is {offsets} before the log start of {places}.",
                        "Those records are gone. A consumer that starts there applies auto.offset.reset, and fails if that is none.");
            default ->
                new BlockerWording(
                        "Min ISR",
                        "Too few replicas are in sync in {places}.",
                        "No new record becomes readable until another replica catches up; see 'tidemark doctor'.");
        };
    }

    private static BlockerWording ofMembers(Blockers.Cause cause) {
        return switch (cause) {
            case NO_MEMBERS ->
                new BlockerWording(
                        "No reader",
                        "The group has no members, and {offsets} left to read in {places}.",
                        "Start a consumer. One that assigns partitions itself is not a member, and may be running.");
            case REVOKING ->
                new BlockerWording(
                        "Rebalance",
                        "{member} has yet to give up {places}.",
                        "The next owner waits until this member polls again, or until its rebalance timeout.");
            case REBALANCING ->
                new BlockerWording(
                        "Rebalance",
                        "The members have yet to take up a new assignment.",
                        "If this lasts, look for a member that restarts often or polls less often than max.poll.interval.ms.");
            case AWAY ->
                new BlockerWording(
                        "Away",
                        "{member} has left, and keeps {places}.",
                        "The partitions of a static member move only when its session times out. Restart it.");
            case UNASSIGNED ->
                new BlockerWording(
                        "No reader",
                        "No member is assigned {places}, with {offsets} left to read.",
                        "Check that the members subscribe to the topic.");
            case NO_COMMITS ->
                new BlockerWording(
                        "No commit",
                        "{member} has not committed for {age} in {places}.",
                        "It may be failing on the record at that offset or a later one, or have paused the partition. Check its log.");
            default ->
                new BlockerWording(
                        "No commit",
                        "{member} has no commit yet in {places}, with up to {offsets} left to read.",
                        "If this lasts, it may be failing on its first record; check its log. One that began at the end"
                                + " (auto.offset.reset=latest) may have had nothing to commit.");
        };
    }
}
