// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tidemark.metadata.image.ClusterDelta;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.ClusterImages;
import io.tidemark.metadata.image.Table;
import io.tidemark.metadata.image.TableChanges;
import io.tidemark.metadata.image.Tables;
import io.tidemark.v1.Endpoint;
import io.tidemark.v1.TableRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TablesTest {
    private static final Table<String, Endpoint> HOSTS = Table.of("hosts", Endpoint.parser(), Endpoint::getHost);
    private static final Table<Integer, Endpoint> PORTS = Table.of("ports", Endpoint.parser(), Endpoint::getPort);
    private static final List<Table<?, ?>> KNOWN = List.of(HOSTS, PORTS);

    @Test
    void deltasMergesDiffsAndEncodingsAllLeadToTheSameImage() throws MetadataFormatException {
        Random random = new Random(4);
        Map<String, Endpoint> model = new TreeMap<>();
        List<ClusterImage> history = new ArrayList<>(List.of(ClusterImage.EMPTY.atIndex(0)));
        ClusterDelta merged = ClusterDelta.empty(0, 0);
        for (int index = 0; index < 300; index++) {
            Endpoint row = row("h" + random.nextInt(4), random.nextInt(3));
            boolean put = random.nextBoolean();
            model.compute(row.getHost(), (host, old) -> put ? row : null);
            TableChanges changes = put
                    ? TableChanges.NONE.put(HOSTS, row).remove(PORTS, row)
                    : TableChanges.NONE.remove(HOSTS, row).put(PORTS, row);
            ClusterDelta delta = ClusterDelta.empty(index, index + 1).withTables(changes);
            ClusterImage image = ClusterImages.apply(history.get(index), delta);
            ClusterImage earlier = history.get(random.nextInt(history.size()));
            merged = ClusterImages.merge(merged, delta);
            history.add(image);

            assertThat(image.atIndex(1_000).rows(HOSTS)).isEqualTo(model);
            assertThat(ClusterImages.apply(earlier, merged)).isEqualTo(image).hasSameHashCodeAs(image);
            assertThat(ClusterImages.apply(earlier, ClusterImages.diff(earlier, image)))
                    .isEqualTo(image);
            assertThat(TableCodec.read(MetadataCodec.toProto(merged).getTablesList(), KNOWN))
                    .isEqualTo(merged.tables());
            assertThat(Tables.EMPTY.apply(
                            TableCodec.read(MetadataCodec.toProto(image).getTablesList(), KNOWN)))
                    .isEqualTo(image.tables());
        }
    }

    @Test
    void anUnknownTableIsSkippedAndACorruptRowIsRejected() throws MetadataFormatException {
        List<TableRecord> records = List.of(TableRecord.newBuilder()
                .setName("hosts")
                .addRows(ByteString.copyFrom(new byte[] {10, 99}))
                .build());

        assertThat(TableCodec.read(records, List.of(PORTS))).isEqualTo(TableChanges.NONE);
        assertThatThrownBy(() -> TableCodec.read(records, KNOWN))
                .isInstanceOf(MetadataFormatException.class)
                .hasMessageContaining("table hosts has a corrupt row");
    }

    @Test
    void aPrintedDeltaOrImageShowsNoRows() {
        ClusterDelta delta = ClusterDelta.empty(-1, 0).withTables(TableChanges.NONE.put(PORTS, row("secret", 7)));

        assertThat(delta + " " + ClusterImages.apply(ClusterImage.EMPTY, delta)).doesNotContain("secret");
    }

    private static Endpoint row(String host, int port) {
        return Endpoint.newBuilder().setHost(host).setPort(port).build();
    }
}
