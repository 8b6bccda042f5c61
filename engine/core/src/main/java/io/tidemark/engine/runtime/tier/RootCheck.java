// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import io.tidemark.engine.log.PartitionLog;
import io.tidemark.engine.tier.Head;
import io.tidemark.engine.tier.HeldRoot;
import io.tidemark.engine.tier.NewerRoots;
import io.tidemark.engine.tier.OwnRecords;
import io.tidemark.engine.tier.RootOrigins;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierKey;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ControllerTerms;
import io.tidemark.v1.TierChange;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierRecord;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Looks for roots that the row lacks. It takes one that continues the leader's history, and holds those with other records. */
public final class RootCheck implements TierJob {
    private final NewerRoots roots;
    private final String prefix;
    private final PartitionLog log;
    private final RootOrigins origins;
    private final long firstVersion;
    private volatile List<HeldRoot> held = List.of();
    private @Nullable Done done;

    /** @param wasFailedBack whether a failback may have given the row its version, and voided an upload with the same */
    public RootCheck(NewerRoots roots, String prefix, PartitionLog log, boolean wasFailedBack, ClusterImage image) {
        this.origins = new RootOrigins(new ControllerTerms(image));
        this.roots = roots;
        this.prefix = prefix;
        this.log = log;
        // A trim that empties the tier needs no store, so it can take the version of a commit that the row has lost.
        this.firstVersion = roots.row().getVersion() + (wasFailedBack ? 1 : 0);
    }

    /** All held roots, once the job is done. */
    public List<HeldRoot> held() {
        return held;
    }

    @Override
    public Step step(AttachedTier tier) throws TierException, IOException {
        if (done != null) {
            HeldRoot.write(tier.store, prefix, held);
            return done;
        }
        TierRecord row = roots.row();
        List<TierKey> listed = tier.tree.roots(prefix);
        TierContent taken = take(tier, listed);
        TierContent content = taken == null ? row.getContent() : taken;
        TierKey lost = origins.lostCommit(new Head(tier.store, prefix), tier.tree);
        long fromVersion = lost == null ? firstVersion : Math.min(firstVersion, lost.version());
        List<TierKey> others = listed.stream()
                .filter(key -> key.version() >= fromVersion
                        && !key.toString().equals(row.getContent().getRootKey()))
                .toList();
        List<HeldRoot> known = HeldRoot.read(tier.store, prefix);
        held = roots.hold(others, foreign(tier, others, taken), known, tier.tree, own(tier, content));
        if (held.equals(known)) {
            return new Done(taken == null ? null : change(taken, listed.get(0).version()), null);
        }
        // Above their versions, no later leader holds the roots again after the operator has released them.
        boolean reachesDisk = content.getEndOffset() >= roots.localStartOffset();
        long version = Math.max(row.getVersion(), listed.get(0).version()) + 1;
        done = new Done(reachesDisk || taken != null ? change(content, version) : null, null);
        // To a deposed leader, its successor's roots look like those of another history.
        return new Confirm();
    }

    /** The history of a root that is taken has itself released its earlier ones. */
    private Set<TierKey> foreign(AttachedTier tier, List<TierKey> others, @Nullable TierContent taken)
            throws TierException {
        TierKey adopted = taken == null ? null : TierKey.parse(taken.getRootKey());
        Set<TierKey> foreign = new HashSet<>();
        for (TierKey key : others) {
            if ((adopted == null || key.version() >= adopted.version()) && origins.mayBeForeign(tier.tree, key)) {
                foreign.add(key);
            }
        }
        return foreign;
    }

    /** A root that may be another history's is only the last resort. */
    private @Nullable TierContent take(AttachedTier tier, List<TierKey> listed) throws TierException, IOException {
        TierChange.Builder found = roots.find(tier.store, tier.tree, prefix, listed);
        if (found == null) {
            return null;
        }
        OwnRecords own = own(tier, roots.row().getContent());
        if (!roots.isRowEnough(tier.store) || !roots.hasObjects(tier.store, tier.tree, prefix)) {
            return roots.lastResort(found.getContent(), tier.tree, own);
        }
        return roots.onlyExtends(found.getContent(), tier.tree, own) ? found.getContent() : null;
    }

    private OwnRecords own(AttachedTier tier, TierContent uploaded) {
        return new OwnRecords(tier.tree, uploaded, log, roots.localStartOffset(), roots.logEndOffset());
    }

    private static TierChange change(TierContent content, long version) {
        return TierChange.newBuilder()
                .setContent(content)
                .setRecoveredVersion(version)
                .build();
    }
}
