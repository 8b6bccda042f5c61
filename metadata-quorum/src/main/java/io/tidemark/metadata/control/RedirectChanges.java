// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.SiteMoves;
import io.tidemark.v1.MirrorRedirect;
import java.util.Comparator;

/** Stores the redirects of other clusters' links. */
final class RedirectChanges {
    private static final int REDIRECTS_MAX = 64;

    private RedirectChanges() {}

    /** Replaces a link's row, unless the request has been overtaken. */
    static Decision store(ClusterDraft cluster, MirrorRedirect wanted) {
        ClusterImage image = cluster.before();
        MirrorRedirect stored = image.rows(SiteMoves.REDIRECTS).get(SiteMoves.holder(wanted));
        if (stored == null ? !wanted.getEnabled() : stored.getVersion() > wanted.getVersion()) {
            return cluster.done();
        }
        if (stored == null && image.rows(SiteMoves.REDIRECTS).size() >= REDIRECTS_MAX) {
            // A link that still exists sends its row again.
            MirrorRedirect unused = image.rows(SiteMoves.REDIRECTS).values().stream()
                    .filter(row -> !SiteMoves.isInForce(image, row))
                    .min(Comparator.comparing(row -> row.getEnabled() && !row.getPromoted()))
                    .orElse(null);
            if (unused == null) {
                return cluster.refused(
                        ERROR_CODE_INVALID_REQUEST,
                        REDIRECTS_MAX + " mirrors redirect this cluster's clients already, which is the limit; run"
                                + " `tidemark mirror unfence` here for those that are gone");
            }
            cluster.remove(SiteMoves.REDIRECTS, SiteMoves.holder(unused));
        }
        cluster.put(SiteMoves.REDIRECTS, wanted);
        return cluster.done();
    }
}
