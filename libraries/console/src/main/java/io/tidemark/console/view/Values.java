// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.view;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Converts the protocol's conventions to the page's. */
final class Values {
    private Values() {}

    /** The protocol uses -1 for an unknown value. */
    static @Nullable Long known(long value) {
        return value < 0 ? null : value;
    }

    /** Turns {@code MIRROR_PHASE_FAILED_OVER} into "failed over", and the zero constant into {@code unspecified}. */
    static String label(Enum<?> constant, String prefix, String unspecified) {
        String name = constant.name().replace(prefix, "");
        return name.equals("UNSPECIFIED")
                ? unspecified
                : name.toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
