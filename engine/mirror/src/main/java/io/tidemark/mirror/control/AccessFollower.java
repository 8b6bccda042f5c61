// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.AuthorizationMode.AUTHORIZATION_MODE_OFF;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Principal;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.metadata.command.ClusterCommand;
import io.tidemark.metadata.command.SecurityCommands;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.mirror.source.InspectedSource;
import io.tidemark.mirror.source.MirrorSource;
import io.tidemark.mirror.sync.AccessSync;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.SourceAccess;
import io.tidemark.mirror.sync.WithheldAccess;
import io.tidemark.v1.Acl;
import io.tidemark.v1.AlterQuotasRequest;
import io.tidemark.v1.AlterUsersRequest;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.MirrorAccess;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorSharedAccess;
import io.tidemark.v1.QuotaChange;
import io.tidemark.v1.UserChange;
import io.tidemark.v1.UserRecord;
import io.tidemark.wire.AccessCopies;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Reads the passwords and quotas that a link copies, and stores their changes. One thread at a time. */
final class AccessFollower {
    private static final int CHANGES_PER_COMMAND = 250;

    private final TargetCluster target;
    private final MirrorSource source;

    AccessFollower(TargetCluster target, MirrorSource source) {
        this.target = target;
        this.source = source;
    }

    /** Throws {@link LinkException} unless this cluster can copy what the settings select. */
    static void requireSupport(TargetCluster target, MirrorAccess access) {
        if (!AccessSync.isEnabled(access)) {
            return;
        }
        target.requireAclSync();
        Links.require(
                !access.getPasswords() || authorizer(target).mode() != AUTHORIZATION_MODE_OFF,
                "passwords are copied only into a cluster with TLS and an audit log; set authorizer.mode=enforce on its nodes");
    }

    AccessSync compare(MirrorLink link, List<Acl> acls, Predicate<Acl> isMirrored, WithheldAccess withheld) {
        MirrorAccess access = link.getSpec().getAccess();
        requireSupport(target, access);
        if (!(source instanceof InspectedSource inspected)) {
            throw new LinkException("this kind of source has no users or quotas");
        }
        SourceAccess read = new SourceAccess(
                access.getPasswords() ? inspected.users().map(withheld::users).orElse(null) : null,
                access.getQuotas() || access.getDefaultQuotas() ? withheld.quotas(inspected.quotas()) : List.of(),
                acls,
                inspected.carriedFrom(target.image().clusterId()));
        return new AccessSync(target.image(), link, read, authorizer(target).credentialExporters(), isMirrored);
    }

    /** Stores the keys of what a link carries and withholds, and what it shares with its source, and returns the link with its new version. */
    MirrorLink store(MirrorLink link, Set<ByteString> keys, Set<ByteString> withheld, MirrorSharedAccess shared) {
        if (keys.equals(new HashSet<>(link.getCarriedList()))
                && shared.equals(link.getSharedAccess())
                && withheld.equals(new HashSet<>(link.getWithheldAccessList()))) {
            return link;
        }
        MirrorLink.Builder next = link.toBuilder()
                .clearCarried()
                .addAllCarried(keys)
                .clearWithheldAccess()
                .addAllWithheldAccess(withheld)
                .clearSharedAccess();
        if (!shared.equals(MirrorSharedAccess.getDefaultInstance())) {
            next.setSharedAccess(shared);
        }
        target.submit(Links.change(link).setLink(next));
        MirrorLink stored = next.setVersion(target.image()
                        .rows(MirrorLinks.TABLE)
                        .getOrDefault(link.getSpec().getName(), link)
                        .getVersion())
                .build();
        target.requireUnchanged(stored);
        return stored;
    }

    /** Comes first, so that no failure of another change keeps a deleted user alive. */
    void deleteUsers(MirrorLink link, AccessSync sync) {
        alterUsers(
                link,
                sync.changedUsers().stream()
                        .filter(user -> user.getVerifiersCount() == 0)
                        .map(AccessCopies::replacement)
                        .toList());
    }

    /** Comes last, so that a new user cannot log in before its denials and quotas apply. */
    void setQuotasAndUsers(MirrorLink link, AccessSync sync) {
        for (List<QuotaChange> chunk : Tasks.chunks(sync.changedQuotas(), CHANGES_PER_COMMAND)) {
            apply(
                    link,
                    new SecurityCommands.AlterClientQuotas(chunk),
                    "MirrorQuotas",
                    AlterQuotasRequest.newBuilder().addAllChanges(chunk).build());
        }
        List<UserRecord> users = sync.changedUsers().stream()
                .filter(user -> user.getVerifiersCount() > 0)
                .toList();
        alterUsers(link, users.stream().map(AccessCopies::replacement).toList());
        alterUsers(link, AccessCopies.reorderings(users));
    }

    private void alterUsers(MirrorLink link, List<UserChange> changes) {
        for (List<UserChange> chunk : Tasks.chunks(changes, CHANGES_PER_COMMAND)) {
            apply(
                    link,
                    new SecurityCommands.AlterUsers(chunk),
                    "MirrorUsers",
                    AlterUsersRequest.newBuilder().addAllChanges(chunk).build());
        }
    }

    /** Submits a change of users, ACLs or quotas, and writes it to the audit log. */
    void apply(MirrorLink link, ClusterCommand command, String operation, Message change) {
        // Fails on a coordinator that missed a switch or the link's deletion.
        target.submit(Links.change(link));
        target.submit(command);
        RequestContext context = new RequestContext(
                Principal.node(target.broker().identity().brokerId()),
                RequestContext.LOCAL.listener(),
                "mirror",
                "mirror");
        authorizer(target).audit().changed(context, operation, change, ErrorCode.ERROR_CODE_UNSPECIFIED);
    }

    private static Authorizer authorizer(TargetCluster target) {
        return target.broker().admin().authorizer();
    }
}
