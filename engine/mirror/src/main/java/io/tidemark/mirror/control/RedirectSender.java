// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_NOT_AUTHORIZED;

import io.tidemark.client.TidemarkException;
import io.tidemark.v1.AlterMirrorRequest;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorProblem;
import io.tidemark.v1.MirrorRedirect;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Keeps the redirect that a link's source stores up to date. Calls block. One thread at a time. */
final class RedirectSender {
    /** The source's listeners and rights can change too, and it may have started from older data. */
    private static final long RENEW_MS = 30_000;

    private final TargetCluster target;
    private @Nullable MirrorRedirect sent;
    private List<MirrorProblem> problems = List.of();
    private long renewAtMs;
    private long retryAtMs = Long.MIN_VALUE;

    RedirectSender(TargetCluster target) {
        this.target = target;
    }

    /** Returns why the source would not redirect all clients. A refusal must not hold up a switch, so it is no failure. */
    List<MirrorProblem> update(SourceControl source, MirrorLink link) {
        MirrorRedirect wanted = new Redirects(target).of(link);
        long nowMs = target.broker().clock().monotonicMs();
        boolean isSteady = link.getPhase() == MirrorPhase.MIRROR_PHASE_MIRRORING;
        boolean isDue = !wanted.equals(sent) || (wanted.getEnabled() && nowMs >= renewAtMs);
        try {
            if (isDue && (!isSteady || nowMs >= retryAtMs)) {
                problems = send(source, link, wanted);
                sent = wanted;
                renewAtMs = nowMs + RENEW_MS;
            }
        } catch (TidemarkException failure) {
            if (!isSteady) {
                throw failure;
            }
            // Topics and offsets are still copied while the source has no quorum.
            retryAtMs = nowMs + RENEW_MS;
        }
        return wanted.getEnabled() ? problems : List.of();
    }

    private static List<MirrorProblem> send(SourceControl source, MirrorLink link, MirrorRedirect redirect) {
        source.requireSource(link);
        try {
            return source
                    .admin()
                    .mirrors()
                    .alter(AlterMirrorRequest.newBuilder()
                            .setName(redirect.getLink())
                            .setRedirect(redirect)
                            .build())
                    .getReport()
                    .getProblemsList()
                    .stream()
                    .map(problem -> Redirects.problem(problem.getMessage()))
                    .toList();
        } catch (TidemarkException refused) {
            if (refused.code() == ERROR_CODE_NOT_AUTHORIZED) {
                return List.of(Redirects.problem(
                        "it needs Alter on the source cluster; grant that to the mirror's user there"));
            } else if (refused.code() == ERROR_CODE_INVALID_REQUEST) {
                return List.of(Redirects.problem("the source has refused it: " + refused.getMessage()));
            }
            throw refused;
        }
    }
}
