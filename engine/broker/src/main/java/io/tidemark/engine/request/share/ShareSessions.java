// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_SHARE_SESSION_EPOCH;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_SHARE_SESSION_LIMIT_REACHED;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_SHARE_SESSION_NOT_FOUND;

import com.google.protobuf.ByteString;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.WireIds;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.security.FairShare;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.SharePartitionRequest;
import io.tidemark.v1.TopicPartitions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A broker's share sessions, with Kafka's rules for their epochs. */
final class ShareSessions {
    static final int OPENING_EPOCH = 0;
    static final int CLOSING_EPOCH = -1;

    private final ShareParts parts;
    private final HostedShares shares;
    private final Map<ShareSession.Key, ShareSession> sessions = new LinkedHashMap<>();
    private volatile int count;

    /** Exactly one of the two is not null. */
    record Found(@Nullable ShareSession session, @Nullable Refusal refusal) {
        static Found refused(ErrorCode error, String message) {
            return new Found(null, new Refusal(error, message));
        }
    }

    ShareSessions(ShareParts parts, HostedShares shares) {
        this.parts = parts;
        this.shares = shares;
    }

    /** May be called on any thread. */
    int count() {
        return count;
    }

    /** Opens or continues the session of a request, and applies the request's changes to its partitions. */
    Found enter(String user, ShareConnection connection, ShareFetchRequest request) {
        ShareSession.Key key = new ShareSession.Key(request.getGroupId(), request.getMemberId());
        ShareSession session = sessions.get(key);
        int epoch = request.getSessionEpoch();
        if (epoch == OPENING_EPOCH) {
            return open(key, user, connection, request);
        } else if (session == null) {
            return Found.refused(
                    ERROR_CODE_SHARE_SESSION_NOT_FOUND,
                    "this broker has no share session of the member; open a new one");
        } else if (epoch != CLOSING_EPOCH && epoch != session.nextEpoch) {
            return Found.refused(
                    ERROR_CODE_INVALID_SHARE_SESSION_EPOCH,
                    "the share session expects epoch " + session.nextEpoch + ", not " + epoch + "; open a new one");
        }
        finishCall(session);
        session.nextEpoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        return request.getOnlyAcknowledge() || epoch == CLOSING_EPOCH
                ? new Found(session, null)
                : update(session, request);
    }

    /** The member keeps its locks when it replaces its session. */
    private Found open(ShareSession.Key key, String user, ShareConnection connection, ShareFetchRequest request) {
        if (request.getOnlyAcknowledge()) {
            return Found.refused(ERROR_CODE_INVALID_SHARE_SESSION_EPOCH, "only a fetch can open a share session");
        } else if (request.getPartitionsList().stream().anyMatch(each -> each.getAcknowledgementsCount() > 0)) {
            return Found.refused(
                    ERROR_CODE_INVALID_REQUEST, "the request that opens a share session cannot acknowledge records");
        } else if (connection.isClosed()) {
            return Found.refused(ERROR_CODE_SHARE_SESSION_NOT_FOUND, "the connection has closed");
        }
        ShareSession earlier = sessions.get(key);
        if (earlier != null) {
            finishCall(earlier);
            remove(earlier);
        }
        if (!hasRoom(user)) {
            return Found.refused(
                    ERROR_CODE_SHARE_SESSION_LIMIT_REACHED,
                    "the broker's " + parts.settings().maxSessions()
                            + " share sessions, or the user's fair share of them, are in use; raise group.share.max.share.sessions");
        }
        ShareSession session = new ShareSession(key, user, connection);
        sessions.put(key, session);
        connection.sessions.add(session);
        count = sessions.size();
        return update(session, request);
    }

    private boolean hasRoom(String user) {
        int max = parts.settings().maxSessions();
        return sessions.size() < max
                && (user.equals(FairShare.EXEMPT)
                        || FairShare.allows(
                                sessions.values().stream()
                                                .filter(each -> each.user.equals(user))
                                                .count()
                                        + 1,
                                sessions.size() + 1L,
                                max));
    }

    private Found update(ShareSession session, ShareFetchRequest request) {
        for (SharePartitionRequest added : request.getPartitionsList()) {
            session.partitions.computeIfAbsent(
                    keyOf(added.getTopicId(), added.getPartition()), absent -> new ShareSession.Entry());
        }
        for (TopicPartitions topic : request.getForgottenList()) {
            topic.getPartitionsList()
                    .forEach(partition -> session.partitions.remove(keyOf(topic.getTopicId(), partition)));
        }
        String shortage = parts.charge(session.user, session.sizeBytes() - session.chargedBytes);
        if (shortage != null) {
            remove(session);
            return Found.refused(ERROR_CODE_SHARE_SESSION_LIMIT_REACHED, shortage);
        }
        session.chargedBytes = session.sizeBytes();
        return new Found(session, null);
    }

    /** The topic id must have 16 bytes. */
    static PartitionKey keyOf(ByteString topicId, int partition) {
        return new PartitionKey(Objects.requireNonNull(WireIds.fromWire(topicId)), partition);
    }

    private static void finishCall(ShareSession session) {
        if (session.call != null) {
            session.call.finish();
        }
    }

    /** Ends a session, and releases its member's records in all partitions, also in those that it has forgotten. */
    void close(ShareSession session) {
        remove(session);
        shares.of(session.key.groupId()).forEach(share -> share.releaseAll(session.key.memberId()));
    }

    /** A session that its member has replaced on another connection is not affected. */
    void onClosed(ShareConnection connection) {
        for (ShareSession session : List.copyOf(connection.sessions)) {
            finishCall(session);
            close(session);
        }
    }

    private void remove(ShareSession session) {
        sessions.remove(session.key);
        session.connection.sessions.remove(session);
        count = sessions.size();
        parts.memory().add(session.user, -session.chargedBytes);
        session.chargedBytes = 0;
    }
}
