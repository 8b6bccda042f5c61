// SPDX-License-Identifier: Apache-2.0
package io.tidemark.text;

import java.io.IOException;
import java.io.Writer;
import java.util.List;

/** Writes the series of one metric in Prometheus's text format. A metric without series leaves no text. */
public final class Family {
    private final Writer out;
    private final String name;
    private final List<String> labels;
    private String header;

    public Family(Writer out, String name, String type, String help, List<String> labels) {
        this.out = out;
        this.name = name;
        this.labels = labels;
        this.header = "# HELP " + name + " " + help + "\n# TYPE " + name + " " + type + "\n";
    }

    /** The labels beyond the given values are left out. */
    public void write(double value, List<String> labelValues) throws IOException {
        out.append(header).append(name);
        header = "";
        for (int i = 0; i < labelValues.size(); i++) {
            out.append(i == 0 ? '{' : ',').append(labels.get(i));
            out.append("=\"").append(escape(labelValues.get(i))).append('"');
        }
        out.append(labelValues.isEmpty() ? " " : "} ")
                .append(Double.toString(value))
                .append('\n');
    }

    private static String escape(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }
}
