// SPDX-License-Identifier: Apache-2.0
package io.tidemark.charts;

/** Escaping for HTML and SVG. */
public final class Markup {
    private Markup() {}

    /** Returns text that is safe as element content and in an attribute with either kind of quotes. */
    public static String escaped(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replace("'", "&#39;");
    }
}
