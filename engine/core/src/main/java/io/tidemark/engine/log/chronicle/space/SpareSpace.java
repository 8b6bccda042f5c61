// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.space;

import java.io.IOException;
import java.nio.file.Path;

/** The space available to appends: everything but the reserve. */
public final class SpareSpace extends ForwardingSpace {
    private final SpaceReserve reserve;

    public SpareSpace(SpaceSource disk, SpaceReserve reserve) {
        super(disk);
        this.reserve = reserve;
    }

    @Override
    public boolean allocate(Path file, long position, long lengthBytes) throws IOException {
        return reserve.allocate(file, position, lengthBytes);
    }
}
