// SPDX-License-Identifier: Apache-2.0
package io.tidemark.console.http;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One of the page's files, from the class path. They hold no cluster data. */
record StaticFile(String contentType, String text) {
    private static final Pattern PATH = Pattern.compile("(?:/[a-z-]{1,40}){1,2}\\.(html|css|js|svg)");

    static StaticFile load(String requestPath) throws IOException {
        Matcher path = PATH.matcher(requestPath.equals("/") ? "/index.html" : requestPath);
        try (InputStream in =
                path.matches() ? StaticFile.class.getResourceAsStream("/tidemark-console" + path.group()) : null) {
            if (in == null) {
                throw new ApiException(ApiException.Kind.NOT_FOUND, "there is no such page");
            }
            String type =
                    switch (path.group(1)) {
                        case "js" -> "text/javascript";
                        case "css" -> "text/css";
                        case "svg" -> "image/svg+xml";
                        default -> "text/html";
                    };
            return new StaticFile(type, new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }
}
