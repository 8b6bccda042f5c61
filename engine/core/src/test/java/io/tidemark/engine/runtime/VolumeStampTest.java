// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.runtime.VolumeStamp.Found;
import io.tidemark.engine.runtime.replica.VolumeIdentity;
import io.tidemark.metadata.command.ClusterCommand.RegisterBroker;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VolumeStampTest {
    private static final UUID FIRST = new UUID(0, 1);
    private static final UUID SECOND = new UUID(0, 2);
    private static final UUID THIRD = new UUID(0, 3);

    private final Path data;
    private final Path sysfs;

    VolumeStampTest(@TempDir Path data, @TempDir Path sysfs) {
        this.data = data;
        this.sysfs = sysfs;
    }

    private VolumeStamp stamp(UUID incarnation) {
        return new VolumeStamp(data, incarnation, sysfs);
    }

    @Test
    void aDirectoryWithoutAStampClaimsNothingUntilARegistration() throws IOException {
        assertThat(stamp(FIRST).begin()).isEqualTo(new Found(true, List.of()));
        assertThat(stamp(SECOND).begin()).isEqualTo(new Found(true, List.of()));
    }

    @Test
    void listsEveryStartThatMayHaveRegistered() throws IOException {
        stamp(FIRST).registered();
        stamp(SECOND).begin();

        assertThat(stamp(THIRD).begin()).isEqualTo(new Found(true, List.of(FIRST, SECOND, THIRD)));
    }

    @Test
    void aCrashLoopKeepsTheListBoundedAndTheRegisteredIncarnationInIt() throws IOException {
        stamp(FIRST).registered();
        for (int start = 0; start < VolumeStamp.MAX_INCARNATIONS; start++) {
            stamp(new UUID(1, start)).begin();
        }

        assertThat(stamp(SECOND).begin().incarnations())
                .hasSize(VolumeStamp.MAX_INCARNATIONS)
                .contains(FIRST, SECOND);
    }

    @Test
    void aCopyVouchesForNoEarlierProcess(@TempDir Path copy) throws IOException {
        stamp(FIRST).registered();
        for (String name : List.of("volume-stamp", "volume-marker")) {
            Files.copy(data.resolve(name), copy.resolve(name), StandardCopyOption.COPY_ATTRIBUTES);
        }

        assertThat(new VolumeStamp(copy, SECOND, sysfs).begin()).isEqualTo(new Found(false, List.of(SECOND)));
        assertThat(new VolumeStamp(copy, THIRD, sysfs).begin()).isEqualTo(new Found(false, List.of(THIRD)));
    }

    @Test
    void aCorruptStampOrADeletedMarkerCountsAsACopy() throws IOException {
        stamp(FIRST).registered();
        Files.write(data.resolve("volume-stamp"), new byte[] {-1, 0, 10});
        assertThat(stamp(SECOND).begin()).isEqualTo(new Found(false, List.of(SECOND)));

        stamp(SECOND).registered();
        Files.delete(data.resolve("volume-marker"));
        assertThat(stamp(THIRD).begin()).isEqualTo(new Found(false, List.of(THIRD)));
    }

    @Test
    void aRemountIsReportedUntilARegistration() throws IOException {
        String device = VolumeIdentity.deviceNumber((Long) Files.getAttribute(data, "unix:dev"));
        Files.createSymbolicLink(
                Files.createDirectories(sysfs.resolve("dev/block")).resolve(device), Path.of("../../block/sdb"));
        Path superblock = Files.createDirectories(sysfs.resolve("fs/ext4/sdb"));
        stamp(FIRST).registered();
        Files.move(superblock, sysfs.resolve("unmounted"));
        Files.createDirectory(superblock);

        assertThat(stamp(SECOND).begin()).isEqualTo(new Found(false, List.of(FIRST, SECOND)));
        assertThat(stamp(THIRD).begin().sameMount()).isFalse();
        stamp(THIRD).registered();
        assertThat(stamp(new UUID(0, 4)).begin().sameMount()).isTrue();
    }

    @Test
    void disownsItsLogsUnlessItKnowsTheLastProcessOrShutDownCleanly() {
        BrokerImage last = TestCluster.broker(1, false);

        assertThat(checked(-1, SECOND).previousBrokerEpoch()).isEqualTo(VolumeStamp.FOREIGN_EPOCH);
        assertThat(checked(-1, last.incarnationId(), SECOND).previousBrokerEpoch())
                .isEqualTo(-1);
        assertThat(checked(-1).previousBrokerEpoch()).isEqualTo(-1);
        assertThat(checked(7, SECOND).previousBrokerEpoch()).isEqualTo(7);
        assertThat(checked(-1).observedBrokerEpoch()).isEqualTo(last.brokerEpoch());
    }

    private static RegisterBroker checked(long cleanEpoch, UUID... known) {
        RegisterBroker registration = new RegisterBroker(
                1,
                SECOND,
                new Endpoint("localhost", 1),
                "",
                FIRST,
                cleanEpoch,
                false,
                List.of(),
                FIRST,
                RegisterBroker.NOT_OBSERVED,
                1,
                0);
        return new Found(true, List.of(known)).checked(registration, TestCluster.image(9));
    }
}
