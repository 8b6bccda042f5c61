// SPDX-License-Identifier: Apache-2.0
package io.tidemark.text;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses sizes. KB, MB, GB and TB are powers of 1000; KiB, MiB, GiB and TiB are powers of 1024. Letter case is ignored. */
public final class Sizes {
    private static final String PREFIXES = "kmgt";
    private static final Pattern FORM = Pattern.compile("(\\d{1,19}(?:\\.\\d{1,9})?)\\s*(?:b|([kmgt])(b|ib?))");

    private Sizes() {}

    /**
     * Returns bytes, rounded down. A number without a unit is bytes and may be negative. {@code 1G} is rejected because tools
     * disagree about its meaning.
     *
     * @throws IllegalArgumentException with a message of the form "must be ...", to follow the name of the setting
     */
    public static long parseBytes(String text) {
        Matcher form = FORM.matcher(text.strip().toLowerCase(Locale.ROOT));
        try {
            if (!form.matches()) {
                return Long.parseLong(text.strip());
            }
            int power = form.group(2) == null ? 0 : PREFIXES.indexOf(form.group(2)) + 1;
            BigDecimal unit =
                    BigDecimal.valueOf("b".equals(form.group(3)) ? 1000 : 1024).pow(power);
            return new BigDecimal(form.group(1)).multiply(unit).toBigInteger().longValueExact();
        } catch (NumberFormatException | ArithmeticException e) {
            throw new IllegalArgumentException(
                    "must be a whole number or a size such as 64KiB, 10MB or 1GiB, not \"" + text + "\"", e);
        }
    }
}
