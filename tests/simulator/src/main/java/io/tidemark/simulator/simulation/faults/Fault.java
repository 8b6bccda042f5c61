// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.faults;

/**
 * A failure or an operator action.
 *
 * @param atMs virtual time, milliseconds
 * @param a first parameter, whose meaning depends on the kind; usually a broker
 * @param b second parameter, whose meaning depends on the kind
 * @param forMs how long it lasts, milliseconds
 */
public record Fault(long atMs, Kind kind, int a, int b, long forMs) {
    /** The kinds of fault. */
    public enum Kind {
        /** Messages from node a to node b are lost. */
        CUT,
        /** Broker a is partitioned from all other brokers and all voters. */
        ISOLATE,
        /** Broker a and voter b are partitioned from each other. */
        CUT_VOTER,
        /** Broker a is partitioned from all voters; b = 1 drops only its outgoing messages, b = 2 only incoming ones. */
        CUT_CONTROL,
        /** a of 1000 messages are lost. */
        LOSS,
        /** a of 1000 messages between broker b and voters are lost, fewer for others. Brokers are fenced and recover. */
        LOSS_CONTROL,
        /** a of 1000 commands wait at the controllers until after their senders gave up; heartbeats continue. */
        LATE_COMMANDS,
        /** Broker a receives the metadata up to b milliseconds late, while its heartbeats and commands continue. */
        STALE_IMAGE,
        /** Messages take up to a milliseconds more. */
        SLOW_NETWORK,
        /** a of 1000 messages arrive twice. */
        DUPLICATE,
        /** a of 1000 messages arrive out of order. */
        REORDER,
        /** kill -9 of broker a. */
        KILL,
        /** Broker a loses its power. */
        POWER,
        /** All brokers lose their power. */
        POWER_ALL,
        /** All brokers are killed. */
        KILL_ALL,
        /** Broker a is paused, and then b more times in quick succession. */
        PAUSE,
        /** Broker a is stopped gracefully. */
        SHUTDOWN,
        /** Broker a's disk is full. */
        DISK_FULL,
        /** Broker a's disk takes up to three seconds for an fsync or an uncached read. */
        DISK_SLOW,
        /** Broker a's disk does not respond while its heartbeats continue; with an odd b, its listener blocks too. */
        DISK_HANG,
        /** No call reaches broker a, while its own calls work. */
        HALF_OPEN,
        /** No broker reaches the quorum's leader, while Raft works. */
        HALF_OPEN_CONTROLLER,
        /** Broker a's disk fails; it is restarted after that. */
        DISK_FAIL,
        /** A bit of broker a's disk flips and it is killed. */
        BIT_FLIP,
        /** A bit of broker a's disk flips and is found while the log is open. */
        ROT,
        /** Broker a's logs do not close. */
        CLOSE_FAIL,
        /** Broker a shuts down gracefully except that its logs fail to close; then it loses power. */
        HALF_CLOSE,
        /** A client impersonates broker a and fetches from the log end offset of every leader. */
        FORGE,
        /** All brokers are killed, and broker a's logs silently lose their tails. This exceeds the guarantee. */
        FORGET,
        /**
         * Broker a is killed, with b above 0 all brokers, and its volume rolls back under the same boot id. With b = 2 it rolls
         * back to before the last start; with 3 the high watermark checkpoint stays current.
         */
        ROLLBACK,
        /** Broker a's wall clock jumps by b seconds. */
        CLOCK_JUMP,
        /** The quorum elects another leader; the old one considers itself the leader for another b milliseconds. */
        CONTROLLER,
        /** Voter a is paused. */
        PAUSE_VOTER,
        /** All voters are paused: no lease is granted and no metadata changes. */
        QUORUM_DOWN,
        /** Topic a's minimum ISR size is set to b. */
        MIN_ISR,
        /** Topic a's durability is set to flushed, or to replicated if b = 0. */
        DURABILITY,
        /** Topic a, or the cluster, gets setting b of {@link ConfigChanges}. */
        CONFIG,
        /** Task b of {@link Maintenance} is done, to topic a if it concerns one. */
        MAINTENANCE,
        /** A partition of topic a moves to other brokers. */
        MOVE,
        /** Broker a's replicas are reassigned to other brokers, usually because it is presumed lost. */
        EVACUATE,
        /** Topic a's preferred leaders are rotated and elected, sometimes a second time after a while. */
        LEAD,
        /** Topic a is deleted and created again. */
        RECREATE,
        /** Records of topic a are deleted, at most up to the leader's log end offset. */
        DELETE,
        /** Preferred leaders are elected. */
        PREFERRED,
        /** An operator triggers unclean elections for topic a, accepting data loss. */
        UNCLEAN,
        /** All brokers in the rack of broker a lose their power. */
        POWER_RACK
    }

    String line() {
        return atMs + " " + kind + " " + a + " " + b + " " + forMs;
    }

    public static Fault parse(String line) {
        String[] fields = line.trim().split(" ", -1);
        return new Fault(
                Long.parseLong(fields[0]),
                Kind.valueOf(fields[1]),
                Integer.parseInt(fields[2]),
                Integer.parseInt(fields[3]),
                Long.parseLong(fields[4]));
    }
}
