// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SiteMoves;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.MirrorRedirect;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps a caller that {@link RequestContext#followsRedirects} from reading or changing the old source's copy of a moved topic. */
public final class MovedTopics {
    private MovedTopics() {}

    /** Null unless one of the topics has moved, or there is none and the whole cluster has. */
    static @Nullable Refusal refusal(RequestContext context, ClusterImage image, Stream<String> topics) {
        if (!context.followsRedirects() || !SiteMoves.hasAny(image)) {
            return null;
        }
        var names = topics.distinct().toList();
        MirrorRedirect redirect = names.isEmpty()
                ? SiteMoves.destinationOfAll(image)
                : names.stream()
                        .map(name -> SiteMoves.destination(image, name))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
        return redirect == null ? null : new Refusal(ErrorCode.ERROR_CODE_INVALID_REQUEST, explain(redirect));
    }

    /** For a consumer's lookup, which it repeats once it has followed. Null if it has nowhere to go. */
    public static @Nullable Refusal ofLookup(RequestContext context, ClusterImage image, String topic) {
        MirrorRedirect redirect = context.followsRedirects() ? SiteMoves.destination(image, topic) : null;
        return redirect == null
                        || SiteMoves.brokers(redirect, context.network()).isEmpty()
                ? null
                : new Refusal(ErrorCode.ERROR_CODE_NOT_LEADER_OR_FOLLOWER, explain(redirect));
    }

    private static String explain(MirrorRedirect redirect) {
        return "mirror " + redirect.getLink() + " has moved this topic or group to cluster " + redirect.getClusterId()
                + "; connect to that cluster, or set follow.redirects=false to use this one";
    }
}
