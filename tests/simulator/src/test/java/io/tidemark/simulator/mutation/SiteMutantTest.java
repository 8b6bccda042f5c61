// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.simulator.simulation.invariants.SiteInvariants;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class SiteMutantTest {
    @Test
    void aControllerThatStaysInTheThirdSiteIsNoticed() {
        Site handover = new Site(
                "io.tidemark.metadata.control.SiteHandover", "successor", new Change.Returns(Change.EMPTY_INT));

        MutantHunt hunt = new MutantHunt(new Mutant("no-site-handover", MutantHunt.SITES, List.of(handover)));

        assertThat(hunt.seed(1)).isEqualTo(SiteInvariants.ONE_SITE_LEADS);
    }
}
