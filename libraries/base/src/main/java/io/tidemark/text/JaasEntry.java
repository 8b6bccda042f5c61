// SPDX-License-Identifier: Apache-2.0
package io.tidemark.text;

import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The value of Kafka's {@code sasl.jaas.config}: {@code MODULE FLAG NAME=VALUE ...;}. Its options may be secret. */
public record JaasEntry(String module, Map<String, String> options) {
    /** Empty unless the text is one entry. Quotes and escapes follow {@link StreamTokenizer}, as in every JAAS configuration. */
    public static Optional<JaasEntry> parse(String text) {
        StreamTokenizer tokens = new StreamTokenizer(new StringReader(text));
        tokens.wordChars('_', '_');
        tokens.wordChars('$', '$');
        try {
            String module = word(tokens, tokens.nextToken());
            word(tokens, tokens.nextToken());
            Map<String, String> options = new HashMap<>();
            for (int type = tokens.nextToken(); type != ';'; type = tokens.nextToken()) {
                String name = word(tokens, type);
                require(tokens.nextToken() == '=');
                options.put(name, word(tokens, tokens.nextToken()));
            }
            require(tokens.nextToken() == StreamTokenizer.TT_EOF);
            return Optional.of(new JaasEntry(module, options));
        } catch (IOException malformed) {
            return Optional.empty();
        }
    }

    private static String word(StreamTokenizer tokens, int type) throws IOException {
        require(type == StreamTokenizer.TT_WORD || type == '"' || type == '\'');
        return tokens.sval;
    }

    private static void require(boolean condition) throws IOException {
        if (!condition) {
            throw new IOException("unexpected token");
        }
    }

    @Override
    public String toString() {
        return module;
    }
}
