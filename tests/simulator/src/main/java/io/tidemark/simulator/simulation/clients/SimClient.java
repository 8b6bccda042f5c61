// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation.clients;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionImage;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.simulator.simulation.cluster.Machine;
import io.tidemark.simulator.simulation.cluster.Prng;
import io.tidemark.simulator.simulation.cluster.SimBroker;
import io.tidemark.simulator.simulation.cluster.SimConnection;
import io.tidemark.simulator.simulation.cluster.SimProcess;
import io.tidemark.simulator.simulation.cluster.Stage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An application process. Its view of the cluster is a possibly stale copy of some broker's metadata. */
public class SimClient extends SimProcess {
    private final Stage stage;
    private final Prng prng;
    private ClusterImage view = ClusterImage.EMPTY;
    private boolean refreshing;
    private long refreshedMicros = Long.MIN_VALUE / 2;
    /** The metadata age that triggers a periodic refresh. */
    private final long ageMaxMicros;

    public SimClient(Stage stage, int node) {
        super(stage.world(), node);
        this.stage = stage;
        this.prng = stage.world().prng().fork("client" + node);
        this.ageMaxMicros = prng.between(300_000, 5_000_000);
        stage.network().setProcess(node, this);
    }

    public Stage stage() {
        return stage;
    }

    public Prng prng() {
        return prng;
    }

    ClusterImage view() {
        return view;
    }

    @Nullable
    TopicImage topic(String name) {
        return view.topic(name);
    }

    public static @Nullable PartitionImage partition(@Nullable TopicImage topic, int number) {
        return topic == null || number >= topic.partitions().size()
                ? null
                : topic.partitions().get(number);
    }

    /** Requests the metadata from a random broker, subject to a rate limit. */
    void refresh() {
        if (refreshing || world().nowMicros() - refreshedMicros < 20_000) {
            return;
        }
        refreshing = true;
        List<Machine> machines = stage.machines();
        int node = machines.get(prng.below(machines.size())).node();
        SimConnection call = new SimConnection(stage.network(), node(), node);
        call.onBroken(this, this::refreshed);
        call.toServer(target -> {
            ClusterImage told = ((SimBroker) target).image();
            call.toClient(this, () -> {
                call.close();
                if (told.index() > view.index()) {
                    view = told;
                }
                refreshed();
            });
        });
    }

    /** Refreshes the metadata if it is too old ({@code metadata.max.age.ms}). */
    void refreshWhenOld() {
        if (world().nowMicros() - refreshedMicros >= ageMaxMicros) {
            refresh();
        }
    }

    private void refreshed() {
        refreshing = false;
        refreshedMicros = world().nowMicros();
    }
}
