// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.share;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_RECORD_STATE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_LEADER_OR_FOLLOWER;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_REQUEST_TIMED_OUT;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_SHARE_SESSION_LIMIT_REACHED;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_RENEW;

import io.tidemark.engine.group.share.SharePartition;
import io.tidemark.engine.memory.TopicTraffic;
import io.tidemark.engine.request.ByteRateQuota;
import io.tidemark.engine.request.MovedTopics;
import io.tidemark.engine.request.PartitionRef;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.request.TopicAccess;
import io.tidemark.engine.request.WireIds;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.FetchedPartition;
import io.tidemark.v1.ShareAcknowledgement;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.ShareFetchResponse;
import io.tidemark.v1.ShareFetchedPartition;
import io.tidemark.v1.SharePartitionRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One request of a share session. It applies the acknowledgements and waits for their commit, and only then acquires records, so that
 * no lock runs while the coordinator is slow. It reads one partition at a time, and responds as soon as it has records and no other
 * partition is ready.
 */
final class ShareFetchCall {
    /** Below the request timeout of clients, and above the time that a coordinator needs to fail over. */
    private static final long COMMIT_WAIT_MS = 15_000;

    /** A read that waits for memory keeps the partition's other fetches waiting, so it is given up. */
    private static final long READ_WAIT_MS = 5_000;

    /** The same while the call holds records, whose memory others may be waiting for. */
    private static final long FURTHER_READ_WAIT_MS = 50;

    private static final int DEFAULT_MAX_BYTES = 3 << 20;

    private final ShareParts parts;
    private final HostedShares shares;
    private final RequestContext context;
    private final ShareFetchRequest request;
    private final Consumer<ShareFetchResponse> out;
    private final long arrivalMs;
    private final Map<PartitionKey, Part> listed = new LinkedHashMap<>();
    private final List<Part> committing = new ArrayList<>();
    private final List<Part> readable = new ArrayList<>();
    private final Set<HostedShare> awaited = new LinkedHashSet<>();
    private final List<ShareRead> held = new ArrayList<>();

    private @Nullable ShareSession session;
    private @Nullable Refusal refusal;
    private @Nullable ShareRead read;
    private long readUntilMs;

    /** No read starts after this, however many offsets without records are left to cross. */
    private long lastReadMs = Long.MAX_VALUE;

    private long deadlineMs;
    private int records;
    private int bytes;
    private boolean isThrottled;
    private boolean hasNewError;
    private boolean hasFoundRecords;
    private boolean isDone;

    /** One partition of the request or the session. */
    private static final class Part {
        final ShareId id;
        final ShareFetchedPartition.Builder result;
        final List<ShareAcknowledgement> acknowledgements = new ArrayList<>();
        boolean isInRequest;

        /** Why the caller cannot use the partition at all. */
        @Nullable
        Refusal denial;

        /** Null if nothing is acquired. */
        ShareSession.@Nullable Entry entry;

        /** Where the acknowledgements took effect, and in which version. */
        @Nullable
        HostedShare acknowledged;

        long version;

        Part(ShareId id) {
            this.id = id;
            this.result = ShareFetchedPartition.newBuilder()
                    .setTopicId(WireIds.toWire(id.key().topicId()))
                    .setPartition(id.key().partition());
        }

        void failAcknowledgements(ErrorCode error, String message) {
            result.setAcknowledgeError(error).setAcknowledgeErrorMessage(message);
        }
    }

    ShareFetchCall(
            ShareParts parts,
            HostedShares shares,
            RequestContext context,
            ShareFetchRequest request,
            Consumer<ShareFetchResponse> out) {
        this.parts = parts;
        this.shares = shares;
        this.context = context;
        this.request = request;
        this.out = out;
        this.arrivalMs = parts.nowMs();
        this.deadlineMs = arrivalMs + request.getMaxWaitMs();
    }

    void start(ShareSessions sessions, ShareConnection connection) {
        ShareSessions.Found found = sessions.enter(parts.path().authorizer().shareOf(context), connection, request);
        ShareSession entered = found.session();
        refusal = found.refusal();
        if (entered == null) {
            // As in Kafka, a client that gets no session waits, because it would ask again at once.
            if (Objects.requireNonNull(refusal).error() != ERROR_CODE_SHARE_SESSION_LIMIT_REACHED) {
                finish();
            }
            return;
        }
        session = entered;
        entered.call = this;
        for (SharePartitionRequest wanted : request.getPartitionsList()) {
            Part part = partOf(ShareSessions.keyOf(wanted.getTopicId(), wanted.getPartition()));
            part.isInRequest = true;
            part.acknowledgements.addAll(wanted.getAcknowledgementsList());
        }
        listed.values().forEach(this::acknowledge);
        if (request.getSessionEpoch() == ShareSessions.CLOSING_EPOCH) {
            sessions.close(entered);
        } else if (!request.getOnlyAcknowledge() && (request.getMaxRecords() > 0 || onlyWaits())) {
            entered.partitions.forEach((key, entry) -> include(partOf(key), entry));
            putInTurn();
        }
        if (listed.values().stream().allMatch(part -> part.entry == null)) {
            deadlineMs = arrivalMs;
        }
        proceed();
    }

    /**
     * The partition that has waited longest comes first. The order belongs to the group, because a session may last for only one
     * fetch. For the same reason, members differ in where they begin among partitions that have not delivered yet.
     */
    private void putInTurn() {
        Collections.rotate(readable, request.getMemberId().hashCode());
        readable.sort(Comparator.comparingLong(part -> shares.turnOf(part.id)));
    }

    boolean onlyWaits() {
        return request.getOnlyWait();
    }

    private Part partOf(PartitionKey key) {
        return listed.computeIfAbsent(key, absent -> {
            Part part = new Part(new ShareId(request.getGroupId(), key));
            TopicAccess.Resolved target = topics().resolve(
                            context,
                            Permission.TOPIC_READ,
                            new PartitionRef("", part.result.getTopicId(), key.partition()));
            if (target.topic() == null) {
                part.denial = new Refusal(target.error(), target.message());
            } else {
                part.result.setTopic(target.topic().name());
            }
            return part;
        });
    }

    private TopicAccess topics() {
        return parts.path().topics().seenBy(context);
    }

    private void acknowledge(Part part) {
        if (part.acknowledgements.isEmpty()) {
            return;
        }
        SharePartition.Refused refused = SharePartition.malformed(part.acknowledgements);
        Refusal unusable = part.denial == null ? shares.check(part.id.key()) : part.denial;
        HostedShare share = shares.find(part.id);
        SharePartition partition = share == null ? null : share.partition();
        if (refused == null && unusable != null) {
            refused = new SharePartition.Refused(unusable.error(), unusable.message());
        } else if (refused == null && (share == null || partition == null)) {
            refused = new SharePartition.Refused(
                    ERROR_CODE_INVALID_RECORD_STATE,
                    "the member holds no records of the partition; its leader has changed");
        } else if (share != null && partition != null && refused == null) {
            refused = partition.acknowledge(
                    request.getMemberId(), part.acknowledgements, share.settings(), parts.nowMs());
            if (refused == null
                    && part.acknowledgements.stream()
                            .anyMatch(each -> each.getType() != SHARE_ACKNOWLEDGE_TYPE_RENEW)) {
                part.acknowledged = share;
                part.version = share.keeper.version();
                committing.add(part);
            }
            share.touch();
            share.onChanged();
        }
        if (refused != null) {
            part.failAcknowledgements(refused.error(), refused.message());
        }
    }

    private void include(Part part, ShareSession.Entry entry) {
        part.entry = entry;
        if (part.denial == null) {
            readable.add(part);
        } else {
            fail(part, part.denial);
        }
    }

    private void fail(Part part, Refusal reason) {
        part.result.setError(reason.error()).setErrorMessage(reason.message());
        hasNewError |= part.entry != null && part.entry.lastError != reason.error();
    }

    /** Continues as far as it can. Any event that the call may be waiting for leads here. */
    void proceed() {
        if (isDone || read != null || refusal != null || !hasCommitted()) {
            return;
        }
        int throttleMs = records > 0 || readable.isEmpty()
                ? 0
                : parts.path().quotas().fetch().throttleMs(context);
        isThrottled = throttleMs > 0;
        if (isThrottled) {
            deadlineMs =
                    Math.max(deadlineMs, Math.min(parts.nowMs() + throttleMs, arrivalMs + ByteRateQuota.DELAY_MAX_MS));
        } else if ((records < request.getMaxRecords() || onlyWaits())
                && bytes < maxBytes()
                && parts.nowMs() <= lastReadMs
                && startRead()) {
            return;
        }
        if (records > 0 || hasFoundRecords || hasNewError || parts.nowMs() >= deadlineMs) {
            finish();
        }
    }

    private boolean hasCommitted() {
        for (Iterator<Part> waiting = committing.iterator(); waiting.hasNext(); ) {
            Part part = waiting.next();
            HostedShare share = Objects.requireNonNull(part.acknowledged);
            Refusal closed = share.closed();
            if (share.keeper.isCommitted(part.version)) {
                waiting.remove();
                share.awaitingCommit.remove(this);
            } else if (closed != null) {
                waiting.remove();
                part.failAcknowledgements(closed.error(), closed.message());
            } else {
                share.awaitingCommit.add(this);
                awaited.add(share);
            }
        }
        return committing.isEmpty();
    }

    private int maxBytes() {
        return request.getMaxBytes() == 0 ? DEFAULT_MAX_BYTES : request.getMaxBytes();
    }

    /** Returns false if it starts no read, and then waits for all partitions. */
    private boolean startRead() {
        for (Iterator<Part> candidates = readable.iterator(); candidates.hasNext(); ) {
            Part part = candidates.next();
            // Progress on the old source of a switch would keep the reversed link from copying the group's state.
            Refusal moved = MovedTopics.ofLookup(context, parts.image(), part.result.getTopic());
            HostedShares.Opened opened = moved == null
                    ? shares.open(part.id, Objects.requireNonNull(session).user)
                    : new HostedShares.Opened(null, moved);
            HostedShare share = opened.share();
            if (share == null) {
                fail(part, Objects.requireNonNull(opened.refusal()));
                if (!awaitsLeadership(part)) {
                    candidates.remove();
                }
                continue;
            }
            part.result.clearError().clearErrorMessage();
            awaited.add(share);
            share.awaitingRecords.add(this);
            long offset =
                    isChecked(share, Objects.requireNonNull(part.entry)) ? share.readableOffset() : SharePartition.NONE;
            if (offset != SharePartition.NONE && onlyWaits()) {
                hasFoundRecords = true;
            } else if (offset != SharePartition.NONE) {
                ShareRead started = new ShareRead(parts, share, request, offset);
                read = started;
                readUntilMs = parts.nowMs() + (records == 0 ? READ_WAIT_MS : FURTHER_READ_WAIT_MS);
                lastReadMs = Math.min(
                        lastReadMs,
                        records == 0 ? Math.max(deadlineMs, parts.nowMs()) + FURTHER_READ_WAIT_MS : readUntilMs);
                share.beginRead();
                started.start(
                        shares.reads(),
                        context,
                        request.getMaxRecords() - records,
                        maxBytes() - bytes,
                        result -> onRead(started, part, result));
                return true;
            }
        }
        return false;
    }

    private static boolean isChecked(HostedShare share, ShareSession.Entry entry) {
        if (entry.serial != share.serial) {
            entry.serial = share.serial;
            entry.checkedVersion = share.requestCheck();
        }
        return share.keeper.isCommitted(entry.checkedVersion);
    }

    private void onRead(ShareRead ended, Part part, FetchedPartition result) {
        if (!ended.equals(read)) {
            return;
        }
        int acquired = 0;
        if (result.getError() != ERROR_CODE_UNSPECIFIED) {
            Refusal failure = ended.onError(result);
            if (failure != null) {
                fail(part, failure);
                readable.remove(part);
            }
        } else if (records > 0 && result.getSerializedSize() > maxBytes() - bytes) {
            readable.remove(part);
        } else {
            acquired = ended.acquire(result, request.getMaxRecords() - records, part.result);
        }
        if (acquired > 0) {
            records += acquired;
            bytes += part.result.build().getSerializedSize();
            readable.remove(part);
            held.add(ended);
            shares.onDelivered(ended.share());
        } else {
            ended.close();
        }
        ended.share().endRead();
        read = null;
        proceed();
    }

    /** Ends the waits that have run out. */
    void tick(long nowMs) {
        if (!committing.isEmpty()) {
            if (nowMs >= arrivalMs + COMMIT_WAIT_MS) {
                finish();
            }
        } else if (read != null ? nowMs >= readUntilMs : refusal != null && nowMs >= deadlineMs) {
            finish();
        } else if (isThrottled || nowMs >= deadlineMs || readable.stream().anyMatch(ShareFetchCall::awaitsLeadership)) {
            proceed();
        }
    }

    /** A client can learn of this broker's election before the broker does, and no event would then end its wait. */
    private static boolean awaitsLeadership(Part part) {
        return part.result.getError() == ERROR_CODE_NOT_LEADER_OR_FOLLOWER;
    }

    /** Responds with what the call has. */
    void finish() {
        if (isDone) {
            return;
        }
        isDone = true;
        if (!hasCommitted()) {
            committing.forEach(part -> part.failAcknowledgements(
                    ERROR_CODE_REQUEST_TIMED_OUT,
                    "the group's coordinator has not stored the acknowledgements yet; they may still take effect"));
        }
        for (HostedShare share : awaited) {
            share.awaitingRecords.remove(this);
            share.awaitingCommit.remove(this);
        }
        if (session != null) {
            session.call = null;
        }
        if (read != null) {
            read.close();
            read.share().endRead();
            read = null;
        }
        out.accept(refusal == null ? response() : ShareRequests.refused(refusal));
    }

    private ShareFetchResponse response() {
        ShareFetchResponse.Builder response = ShareFetchResponse.newBuilder()
                .setSupportsUnseen(true)
                .setHasRecords(listed.values().stream().anyMatch(this::mayHaveRecords))
                .setLockDurationMs(parts.settingsOf(request.getGroupId()).lockDurationMs())
                .setThrottleTimeMs(parts.path().quotas().fetch().charge(context, bytes));
        for (Part part : listed.values()) {
            ShareFetchedPartition.Builder result = part.result;
            if (part.entry != null) {
                part.entry.lastError = result.getError();
            }
            if (result.getError() == ERROR_CODE_NOT_LEADER_OR_FOLLOWER
                    || result.getAcknowledgeError() == ERROR_CODE_NOT_LEADER_OR_FOLLOWER) {
                result.setCurrentLeader(topics().leaderOf(part.id.key()));
            }
            if (part.isInRequest || result.getError() != ERROR_CODE_UNSPECIFIED || result.getAcquiredCount() > 0) {
                response.addPartitions(result);
            }
            TopicTraffic traffic = parts.path().metrics().part(TopicTraffic.class);
            if (traffic.isEnabled() && result.getAcquiredCount() > 0) {
                traffic.add(
                        part.id.key().topicId(),
                        TopicTraffic.Kind.BYTES_OUT,
                        result.build().getSerializedSize());
            }
        }
        return response.build();
    }

    private boolean mayHaveRecords(Part part) {
        ShareSession.Entry entry = part.entry;
        HostedShare share = entry == null ? null : shares.find(part.id);
        return entry != null
                && share != null
                && part.result.getError() == ERROR_CODE_UNSPECIFIED
                && entry.serial == share.serial
                && share.keeper.isCommitted(entry.checkedVersion)
                && share.mayHaveRecords();
    }

    /** The response has left, or the caller is gone. */
    void close() {
        finish();
        held.forEach(ShareRead::close);
        held.clear();
    }
}
