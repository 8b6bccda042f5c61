// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The archive accounts for every third-party library that it ships. */
class LicensesTest {
    private static final Pattern COORDINATES = Pattern.compile(":([^: ]+):([^: ]+) ");
    private static final Pattern NEEDS_NO_NOTICE = Pattern.compile("\\((The )?Apache|\\(MIT-0\\)");
    private static final Pattern NAMED_NOTICE = Pattern.compile("`(notices/[^`]+)`");
    private static final Pattern NAMED_LICENCE = Pattern.compile("\\| ([A-Z][\\w.-]+) \\| .*(Copyright|source)");

    private final Path home = Distribution.built().home();

    @ParameterizedTest
    @CsvSource({"lib,tidemark-cli", "lib/stores,tidemark-backup-stores", "lib/schemas,tidemark-console"})
    void everyLibraryIsInTheListOfLicences(String directory, String module) throws IOException {
        String licences = Files.readString(home.resolve("licenses/" + module + ".txt"));

        assertEveryLibraryIsAmong(
                directory,
                COORDINATES
                        .matcher(licences)
                        .results()
                        .map(found -> found.group(1) + "-" + found.group(2))
                        .toList());
    }

    /** The standard text of a licence such as MIT or BSD lacks the copyright notice that it requires. */
    @ParameterizedTest
    @CsvSource({"lib,tidemark-cli", "lib/stores,tidemark-backup-stores", "lib/schemas,tidemark-console"})
    void everyLibraryComesWithTheCopyrightNoticeThatItsLicenceRequires(String directory, String module)
            throws IOException {
        List<String> rows = Files.readAllLines(home.resolve("licenses/README.md")).stream()
                .filter(line -> line.startsWith("| ") && line.contains("Copyright"))
                .toList();
        List<String> missing = new ArrayList<>();
        for (String line : Files.readAllLines(home.resolve("licenses/" + module + ".txt"))) {
            Matcher library = COORDINATES.matcher(line);
            if (!library.find() || NEEDS_NO_NOTICE.matcher(line).find()) {
                continue;
            }
            String name = library.group(1);
            Path jar = home.resolve(directory).resolve(name + "-" + library.group(2) + ".jar");
            if (Files.exists(jar)
                    && !hasOwnText(jar)
                    && rows.stream().noneMatch(row -> row.contains("`" + name + "`"))) {
                missing.add(name);
            }
        }

        assertThat(missing)
                .as("libraries without a copyright notice in cli/src/main/distribution/licenses/README.md")
                .isEmpty();
    }

    @Tag("full")
    @ParameterizedTest
    @CsvSource({"lib,tidemark-cli", "lib/stores,tidemark-backup-stores", "lib/schemas,tidemark-console"})
    void everyLibraryIsInTheBillOfMaterials(String directory, String module) throws IOException {
        assertEveryLibraryIsAmong(
                directory,
                components(module).stream().map(LicensesTest::jarPrefix).toList());
    }

    @Tag("full")
    @ParameterizedTest
    @CsvSource({"lib,tidemark-cli", "lib/stores,tidemark-backup-stores", "lib/schemas,tidemark-console"})
    void everyLibraryComesWithALicenceText(String directory, String module) throws IOException {
        List<JsonObject> components = components(module);
        Set<String> embedded = components.stream()
                .flatMap(LicensesTest::licences)
                .filter(licence -> licence.has("text"))
                .map(LicensesTest::id)
                .collect(Collectors.toSet());
        List<String> covered = new ArrayList<>();
        for (JsonObject component : components) {
            if (licences(component).map(LicensesTest::id).anyMatch(embedded::contains)
                    || hasOwnText(home.resolve(directory).resolve(jarPrefix(component) + ".jar"))) {
                covered.add(jarPrefix(component));
            }
        }

        assertEveryLibraryIsAmong(directory, covered);
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"lib", "lib/stores", "lib/schemas"})
    void everyNoticeInAJarIsAlsoAFile(String directory) throws IOException {
        int notices = 0;
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(home.resolve(directory), "*.jar")) {
            for (Path jar : jars) {
                Path copies = home.resolve(
                        "licenses/notices/" + jar.getFileName().toString().replaceFirst("\\.jar$", "-jar"));
                try (ZipFile entries = new ZipFile(jar.toFile())) {
                    for (ZipEntry entry : entries.stream()
                            .filter(file -> file.getName().contains("NOTICE"))
                            .toList()) {
                        assertThat(copies.resolve(entry.getName()))
                                .hasBinaryContent(entries.getInputStream(entry).readAllBytes());
                        notices++;
                    }
                }
            }
        }
        assertThat(notices).isPositive();
    }

    @Tag("full")
    @Test
    void everyNoticeAndLicenceThatTheReadmeNamesIsAFile() throws IOException {
        Path licences = home.resolve("licenses");
        String readme = Files.readString(licences.resolve("README.md"));

        assertThat(NAMED_NOTICE.matcher(readme).results().map(found -> licences.resolve(found.group(1))))
                .isNotEmpty()
                .allSatisfy(notice -> assertThat(notice).isNotEmptyFile());
        assertThat(NAMED_LICENCE.matcher(readme).results().map(found -> found.group(1)))
                .contains("MPL-2.0", "EPL-2.0")
                .allSatisfy(id ->
                        assertThat(licences.resolve("texts/" + id + ".txt")).isNotEmptyFile());
        // Not the shorter NOTICE of one of Netty's subprojects.
        assertThat(licences.resolve("notices/netty/META-INF/NOTICE.txt"))
                .content()
                .contains("jbzip2", "Webbit");
    }

    private List<JsonObject> components(String module) throws IOException {
        JsonObject bill = JsonParser.parseString(Files.readString(home.resolve("licenses/" + module + ".cdx.json")))
                .getAsJsonObject();
        return objects(bill, "components").toList();
    }

    private static Stream<JsonObject> licences(JsonObject component) {
        return objects(component, "licenses")
                .filter(choice -> choice.has("license"))
                .map(choice -> choice.getAsJsonObject("license"));
    }

    private static Stream<JsonObject> objects(JsonObject parent, String key) {
        return Stream.ofNullable(parent.getAsJsonArray(key))
                .flatMap(array -> array.asList().stream())
                .map(JsonElement::getAsJsonObject);
    }

    /** The archive's {@code licenses/README.md} gives the Go License's standard name and its copyright notice. */
    private static String id(JsonObject licence) {
        String id = licence.get(licence.has("id") ? "id" : "name").getAsString();
        return id.equals("Go License") ? "BSD-3-Clause" : id;
    }

    private static String jarPrefix(JsonObject component) {
        return component.get("name").getAsString() + "-"
                + component.get("version").getAsString();
    }

    private static boolean hasOwnText(Path jar) throws IOException {
        if (!Files.exists(jar)) {
            return false;
        }
        try (ZipFile entries = new ZipFile(jar.toFile())) {
            return entries.stream().anyMatch(entry -> entry.getName().startsWith("META-INF/LICENSE"));
        }
    }

    private void assertEveryLibraryIsAmong(String directory, List<String> listed) throws IOException {
        try (Stream<Path> files = Files.list(home.resolve(directory))) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .filteredOn(name -> name.endsWith(".jar") && !name.startsWith("tidemark-"))
                    .isNotEmpty()
                    .allSatisfy(jar -> assertThat(listed).anyMatch(jar::startsWith));
        }
    }
}
