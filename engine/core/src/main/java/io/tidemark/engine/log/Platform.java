// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.log;

/** Whether the storage layer uses Linux facilities: {@code fallocate}, {@code madvise} and {@code /proc}. */
public final class Platform {
    /** The system property that, set to {@code true}, selects the portable code on Linux too. */
    public static final String PORTABLE_PROPERTY = "tidemark.portable";

    /** Not a constant, so that the compiler cannot inline the allocation in {@link #throwPendingFault}. */
    @SuppressWarnings("FieldCanBeFinal")
    private static volatile int rows = 1;

    private Platform() {}

    /** True on Linux, unless {@link #PORTABLE_PROPERTY} is set. */
    public static boolean usesLinuxFacilities() {
        return System.getProperty("os.name", "").startsWith("Linux") && !Boolean.getBoolean(PORTABLE_PROPERTY);
    }

    /**
     * Throws the {@link InternalError} of an unreadable mapped page that this thread has just read. HotSpot continues with
     * garbage until the thread next calls into the VM, which allocating a two-dimensional array does.
     */
    public static void throwPendingFault() {
        byte[][] unused = new byte[rows][0];
    }
}
