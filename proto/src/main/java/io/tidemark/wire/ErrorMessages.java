// SPDX-License-Identifier: Apache-2.0
package io.tidemark.wire;

import io.tidemark.v1.ErrorCode;
import java.util.EnumMap;
import java.util.Map;

/** The cause and the remedy of each error code, for an error that has no message of its own. */
public final class ErrorMessages {
    private static final Map<ErrorCode, String> EXPLAINED = new EnumMap<>(ErrorCode.class);

    static {
        explain(
                "there is no such topic or partition; see 'tidemark topic list'",
                ErrorCode.ERROR_CODE_UNKNOWN_TOPIC_OR_PARTITION);
        explain(
                "the topic was deleted and created again; look it up again",
                ErrorCode.ERROR_CODE_INCONSISTENT_TOPIC_ID);
        explain(
                "the partition's leader has changed; retry, or check 'tidemark cluster health'",
                ErrorCode.ERROR_CODE_NOT_LEADER_OR_FOLLOWER,
                ErrorCode.ERROR_CODE_FENCED_LEADER_EPOCH,
                ErrorCode.ERROR_CODE_UNKNOWN_LEADER_EPOCH,
                ErrorCode.ERROR_CODE_NEW_LEADER_ELECTED);
        explain(
                "the partition has no leader; check 'tidemark cluster health'",
                ErrorCode.ERROR_CODE_LEADER_NOT_AVAILABLE);
        explain(
                "the partition has fewer in-sync replicas than its minimum; check 'tidemark cluster health'",
                ErrorCode.ERROR_CODE_NOT_ENOUGH_REPLICAS,
                ErrorCode.ERROR_CODE_NOT_ENOUGH_REPLICAS_AFTER_APPEND);
        explain(
                "the offset is outside the log; see 'tidemark topic offsets'",
                ErrorCode.ERROR_CODE_OFFSET_OUT_OF_RANGE);
        explain("the replica cannot serve the offset yet; retry", ErrorCode.ERROR_CODE_OFFSET_NOT_AVAILABLE);
        explain("the partition's log has failed on the broker; see the broker's log", ErrorCode.ERROR_CODE_LOG_OFFLINE);
        explain(
                "the broker is out of disk space or file descriptors; free some, or grow the volume",
                ErrorCode.ERROR_CODE_DISK_FULL);
        explain(
                "the topic's state or owner does not allow this write; see 'tidemark topic describe'",
                ErrorCode.ERROR_CODE_TOPIC_NOT_WRITABLE,
                ErrorCode.ERROR_CODE_IMPORT_FENCED);
        explain(
                "the topic is being restored; read it when the restore has finished",
                ErrorCode.ERROR_CODE_TOPIC_RESTORING);
        explain(
                "the log does not end where the import expects; continue from its actual end",
                ErrorCode.ERROR_CODE_UNEXPECTED_LOG_END);
    }

    static {
        explain(
                "the batch is malformed or fails its checksum; check its producer, or the broker's log for a stored one",
                ErrorCode.ERROR_CODE_CORRUPT_BATCH);
        explain("the batch is too large; send less, or raise max.message.bytes", ErrorCode.ERROR_CODE_BATCH_TOO_LARGE);
        explain(
                "a timestamp is outside the topic's range; check the producer's clock",
                ErrorCode.ERROR_CODE_INVALID_TIMESTAMP);
        explain(
                "the codec is unknown; change the producer's compression.type",
                ErrorCode.ERROR_CODE_UNSUPPORTED_COMPRESSION);
        explain(
                "the topic does not accept a record; give it a key if the topic is compacted",
                ErrorCode.ERROR_CODE_INVALID_RECORD);
        explain(
                "the batch does not continue what the leader knows of its producer; continue with a new producer",
                ErrorCode.ERROR_CODE_OUT_OF_ORDER_SEQUENCE,
                ErrorCode.ERROR_CODE_DUPLICATE_SEQUENCE,
                ErrorCode.ERROR_CODE_UNKNOWN_PRODUCER_ID);
        explain(
                "a newer producer has taken over this one's id; close this one",
                ErrorCode.ERROR_CODE_INVALID_PRODUCER_EPOCH,
                ErrorCode.ERROR_CODE_PRODUCER_FENCED);
        explain("the previous transaction is still ending; retry", ErrorCode.ERROR_CODE_CONCURRENT_TRANSACTIONS);
        explain(
                "the request does not fit the state of the transaction; abort it",
                ErrorCode.ERROR_CODE_INVALID_TRANSACTION_STATE);
        explain(
                "the cluster no longer knows this producer; start it again",
                ErrorCode.ERROR_CODE_INVALID_PRODUCER_ID_MAPPING);
        explain(
                "the transaction timeout is out of range; keep it within transaction.max.timeout.ms",
                ErrorCode.ERROR_CODE_INVALID_TRANSACTION_TIMEOUT);
        explain(
                "there is no such transactional id; see 'tidemark transaction list'",
                ErrorCode.ERROR_CODE_TRANSACTIONAL_ID_NOT_FOUND);
        explain(
                "the transaction has too many partitions and groups; commit or abort it",
                ErrorCode.ERROR_CODE_TRANSACTION_TOO_LARGE);
    }

    static {
        explain(
                "the coordinator is moving, loading or down; retry, or check 'tidemark cluster health'",
                ErrorCode.ERROR_CODE_NOT_COORDINATOR,
                ErrorCode.ERROR_CODE_COORDINATOR_LOADING,
                ErrorCode.ERROR_CODE_COORDINATOR_NOT_AVAILABLE);
        explain(
                "the group has removed this member; join it again",
                ErrorCode.ERROR_CODE_UNKNOWN_MEMBER,
                ErrorCode.ERROR_CODE_FENCED_MEMBER_EPOCH);
        explain(
                "another member has this group.instance.id; stop it, or choose another id",
                ErrorCode.ERROR_CODE_FENCED_INSTANCE,
                ErrorCode.ERROR_CODE_UNRELEASED_INSTANCE);
        explain("the group has members; stop them first", ErrorCode.ERROR_CODE_GROUP_NOT_EMPTY);
        explain("there is no such group; see 'tidemark group list'", ErrorCode.ERROR_CODE_GROUP_NOT_FOUND);
        explain(
                "the partition is not assigned to this member; commit only assigned partitions",
                ErrorCode.ERROR_CODE_PARTITION_NOT_OWNED);
        explain(
                "the group or its coordinator is full; run fewer members, or raise the limit",
                ErrorCode.ERROR_CODE_GROUP_MAX_SIZE_REACHED);
        explain(
                "the record's lock has ended; expect it to be delivered again",
                ErrorCode.ERROR_CODE_INVALID_RECORD_STATE);
        explain(
                "the share session has ended; poll again to open a new one",
                ErrorCode.ERROR_CODE_SHARE_SESSION_NOT_FOUND,
                ErrorCode.ERROR_CODE_INVALID_SHARE_SESSION_EPOCH);
        explain(
                "the broker has no room for another share session; run fewer consumers, or raise group.share.max.share.sessions",
                ErrorCode.ERROR_CODE_SHARE_SESSION_LIMIT_REACHED);
    }

    static {
        explain("the node has failed unexpectedly; see its log", ErrorCode.ERROR_CODE_UNKNOWN_SERVER_ERROR);
        explain(
                "the request did not complete in time; retry, or check 'tidemark cluster health'",
                ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT);
        explain("the node is overloaded; retry after a pause", ErrorCode.ERROR_CODE_OVERLOADED);
        explain("the request is not valid; check its arguments", ErrorCode.ERROR_CODE_INVALID_REQUEST);
        explain("the caller lacks a permission; grant it with 'tidemark acl add'", ErrorCode.ERROR_CODE_NOT_AUTHORIZED);
        explain(
                "the TLS handshake or the login has failed; check the client's certificates and credentials",
                ErrorCode.ERROR_CODE_AUTHENTICATION_FAILED);
        explain(
                "the metadata quorum has no leader, or the node is still starting; check with 'tidemark quorum describe' that a majority of the voters runs, or see the node's log",
                ErrorCode.ERROR_CODE_QUORUM_UNAVAILABLE,
                ErrorCode.ERROR_CODE_NOT_CONTROLLER,
                ErrorCode.ERROR_CODE_STALE_CONTROLLER);
        explain(
                "the node belongs to another cluster; check the addresses",
                ErrorCode.ERROR_CODE_INCONSISTENT_CLUSTER_ID);
        explain(
                "the cluster's feature level does not allow this; see 'tidemark features describe'",
                ErrorCode.ERROR_CODE_UNSUPPORTED_FEATURE_LEVEL);
        explain(
                "the broker is not registered, or has registered again; see 'tidemark broker list'",
                ErrorCode.ERROR_CODE_STALE_BROKER_EPOCH,
                ErrorCode.ERROR_CODE_BROKER_NOT_REGISTERED);
        explain(
                "another process has this node.id; stop it, or choose another id",
                ErrorCode.ERROR_CODE_DUPLICATE_BROKER_REGISTRATION);
    }

    static {
        explain(
                "the topic already exists; delete it first or choose another name",
                ErrorCode.ERROR_CODE_TOPIC_ALREADY_EXISTS);
        explain(
                "the name is not valid; use 1 to 249 characters of [a-zA-Z0-9._-], other than . and ..",
                ErrorCode.ERROR_CODE_INVALID_TOPIC_NAME);
        explain("the number of partitions is out of range; use 1 to 10000", ErrorCode.ERROR_CODE_INVALID_PARTITIONS);
        explain(
                "the replication factor exceeds the number of brokers; lower it, or add brokers",
                ErrorCode.ERROR_CODE_INVALID_REPLICATION_FACTOR);
        explain(
                "a config is unknown or its value is invalid; see 'tidemark reference'",
                ErrorCode.ERROR_CODE_INVALID_CONFIG);
        explain(
                "the partition or one of its replicas has changed meanwhile; retry",
                ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION,
                ErrorCode.ERROR_CODE_INELIGIBLE_REPLICA);
        explain(
                "no eligible replica is running; check 'tidemark cluster health'",
                ErrorCode.ERROR_CODE_ELIGIBLE_LEADERS_NOT_AVAILABLE);
        explain(
                "the replica already leads the partition; nothing is left to do",
                ErrorCode.ERROR_CODE_ELECTION_NOT_NEEDED);
        explain(
                "the partition is not being reassigned; nothing is left to cancel",
                ErrorCode.ERROR_CODE_NO_REASSIGNMENT_IN_PROGRESS);
    }

    private ErrorMessages() {}

    private static void explain(String text, ErrorCode... codes) {
        for (ErrorCode code : codes) {
            EXPLAINED.put(code, text);
        }
    }

    /** The code's name, cause and remedy, in one line. */
    public static String of(ErrorCode code) {
        String name = code.name().replace("ERROR_CODE_", "");
        if (code == ErrorCode.UNRECOGNIZED) {
            return name + ": the node has sent an error code of a later release; upgrade this client";
        }
        return EXPLAINED.containsKey(code) ? name + ": " + EXPLAINED.get(code) : name;
    }

    /** The message, unless it is empty. */
    public static String of(ErrorCode code, String message) {
        return message.isEmpty() ? of(code) : message;
    }
}
