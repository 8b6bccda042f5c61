// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log.chronicle.space;

import java.io.IOException;
import java.nio.file.Path;

/** Delegates every call; subclasses override some. */
public class ForwardingSpace implements SpaceSource {
    private final SpaceSource disk;

    public ForwardingSpace(SpaceSource disk) {
        this.disk = disk;
    }

    @Override
    public boolean allocate(Path file, long position, long lengthBytes) throws IOException {
        return disk.allocate(file, position, lengthBytes);
    }

    @Override
    public boolean reservesBlocks() {
        return disk.reservesBlocks();
    }

    @Override
    public void lengthen(Path file, long lengthBytes) throws IOException {
        disk.lengthen(file, lengthBytes);
    }

    @Override
    public void release(Path file, long position) throws IOException {
        disk.release(file, position);
    }

    @Override
    public void populate(long address, long lengthBytes) {
        disk.populate(address, lengthBytes);
    }

    @Override
    public void depopulate(long address, long lengthBytes) {
        disk.depopulate(address, lengthBytes);
    }

    @Override
    public void touchAlone(long address, long lengthBytes) {
        disk.touchAlone(address, lengthBytes);
    }
}
