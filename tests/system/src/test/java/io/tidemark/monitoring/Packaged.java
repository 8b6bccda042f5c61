// SPDX-License-Identifier: Apache-2.0
package io.tidemark.monitoring;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The monitoring files of the distribution. */
final class Packaged {
    static final Path ROOT = Path.of("../..").toAbsolutePath();

    private Packaged() {}

    static String read(String file) throws IOException {
        return Files.readString(ROOT.resolve(file));
    }

    static String rules() throws IOException {
        return read("packaging/prometheus/tidemark-rules.yml");
    }

    static List<String> dashboardQueries() throws IOException {
        JsonObject dashboard =
                JsonParser.parseString(read("packaging/grafana/tidemark.json")).getAsJsonObject();
        return dashboard.getAsJsonArray("panels").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(panel -> panel.has("targets"))
                .flatMap(panel -> panel.getAsJsonArray("targets").asList().stream())
                .map(target -> target.getAsJsonObject().get("expr").getAsString())
                .toList();
    }

    /** The first group of each match. */
    static List<String> find(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
