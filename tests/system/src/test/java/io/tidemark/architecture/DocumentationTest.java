// SPDX-License-Identifier: Apache-2.0
package io.tidemark.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.engine.observe.Metric;
import io.tidemark.metadata.control.TopicConfigs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Documents name only what exists: every link to a file is alive, and every class that is named is there. */
class DocumentationTest {
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)#]+)(#[^)]*)?\\)");
    private static final Pattern HEADING_LINK = Pattern.compile("\\]\\(([^)#:]+\\.md)?#([^)]+)\\)");
    private static final Pattern METHOD = Pattern.compile("`(?:[a-z]+\\.)*([A-Z]\\w+)#(\\w+)`");

    private static final Pattern CLASS_NAME =
            Pattern.compile("`([A-Z][a-z0-9]+(?:[A-Z][A-Za-z0-9]*)+)(?:\\.[a-zA-Z]+)?(?:\\(\\))?`");

    @Test
    void everyLinkToAFileIsAlive() throws IOException {
        List<String> dead = new ArrayList<>();
        for (Path document : documents()) {
            Matcher links = LINK.matcher(Files.readString(document));
            while (links.find()) {
                String target = links.group(1);
                boolean outside = target.contains("://") || target.startsWith("mailto:");
                if (!outside && !Files.exists(document.resolveSibling(target))) {
                    dead.add(Repository.ROOT.relativize(document) + " -> " + target);
                }
            }
        }
        assertThat(dead).isEmpty();
    }

    @Test
    void everyLinkToAHeadingIsAlive() throws IOException {
        List<String> dead = new ArrayList<>();
        for (Path document : documents()) {
            Matcher links = HEADING_LINK.matcher(Files.readString(document));
            while (links.find()) {
                Path page = links.group(1) == null ? document : document.resolveSibling(links.group(1));
                if (Files.readAllLines(page).stream()
                        .noneMatch(line -> line.startsWith("#") && anchor(line).equals(links.group(2)))) {
                    dead.add(Repository.ROOT.relativize(document) + " -> " + links.group());
                }
            }
        }
        assertThat(dead).isEmpty();
    }

    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT)
                .replaceAll("[^\\w -]", "")
                .strip()
                .replace(' ', '-');
    }

    @Test
    void theIndexListsEveryPage() throws IOException {
        Path docs = Repository.ROOT.resolve("docs");
        String index = Files.readString(docs.resolve("README.md"));

        // The architecture page lists the design decisions.
        assertThat(documents().stream()
                        .filter(page -> page.startsWith(docs) && !page.startsWith(docs.resolve("internals/adr")))
                        .map(page -> docs.relativize(page).toString())
                        .filter(page -> !index.contains("(" + page + ")")))
                .containsExactly("README.md");
    }

    @Test
    void everyClassThatIsNamedExists() throws IOException {
        Set<String> known = sourceNames();
        // A config value such as CreateTime looks like a class name.
        TopicConfigs.keys().forEach(key -> known.add(key.defaultText()));
        Set<String> missing = new TreeSet<>();
        for (Path document : documents()) {
            if (isAboutOtherLanguages(document)) {
                continue;
            }
            Matcher names = CLASS_NAME.matcher(Files.readString(document));
            while (names.find()) {
                if (!known.contains(names.group(1))) {
                    missing.add(Repository.ROOT.relativize(document) + ": " + names.group(1));
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void everyMethodThatIsNamedExists() throws IOException {
        Map<String, String> classes = new TreeMap<>();
        sources().forEach((file, source) -> {
            String name = file.getFileName().toString();
            classes.merge(name.substring(0, name.lastIndexOf('.')), source, String::concat);
        });
        Set<String> missing = new TreeSet<>();
        for (Path document : documents()) {
            Matcher names = METHOD.matcher(Files.readString(document));
            while (names.find()) {
                String source = classes.getOrDefault(names.group(1), "");
                if (!Pattern.compile(" " + names.group(2) + "[(,)]")
                        .matcher(source)
                        .find()) {
                    missing.add(Repository.ROOT.relativize(document) + ": " + names.group());
                }
            }
        }
        assertThat(missing).isEmpty();
    }

    @Test
    void everyNodeMetricIsDocumented() throws IOException {
        String page = Files.readString(Repository.ROOT.resolve("docs/reference/metrics.md"));
        assertThat(Metric.values()).allSatisfy(metric -> assertThat(page).contains("`" + metric.exportedName() + "`"));
    }

    /** Names of all source files, and of all types and messages declared in them. */
    private static Set<String> sourceNames() throws IOException {
        Pattern declared =
                Pattern.compile("\\b(?:class|interface|record|enum|message|service|rpc)\\s+([A-Z][A-Za-z0-9]+)");
        Set<String> names = new TreeSet<>();
        for (String source : sources().values()) {
            Matcher types = declared.matcher(source);
            while (types.find()) {
                names.add(types.group(1));
            }
        }
        return names;
    }

    private static Map<Path, String> sources() throws IOException {
        Map<Path, String> sources = new TreeMap<>();
        for (Path module : Repository.modules()) {
            try (Stream<Path> files = Files.walk(module.resolve("src"))) {
                for (Path file : (Iterable<Path>) files::iterator) {
                    if (file.toString().endsWith(".java") || file.toString().endsWith(".proto")) {
                        sources.put(file, Files.readString(file));
                    }
                }
            }
        }
        return sources;
    }

    private static List<Path> documents() throws IOException {
        List<Path> documents = new ArrayList<>(List.of(Repository.ROOT.resolve("benchmarks/README.md")));
        try (Stream<Path> top = Files.list(Repository.ROOT)) {
            top.filter(DocumentationTest::isMarkdown).forEach(documents::add);
        }
        try (Stream<Path> docs = Files.walk(Repository.ROOT.resolve("docs"))) {
            docs.filter(DocumentationTest::isMarkdown)
                    .filter(file -> !file.toString().contains("node_modules"))
                    .forEach(documents::add);
        }
        return documents;
    }

    private static boolean isAboutOtherLanguages(Path document) {
        return document.endsWith("docs/guide/grpc-clients.md")
                || document.toString().contains("docs/examples");
    }

    private static boolean isMarkdown(Path file) {
        return file.toString().endsWith(".md");
    }
}
