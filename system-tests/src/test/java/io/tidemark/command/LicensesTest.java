// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The archive accounts for every third-party library that it ships. */
class LicensesTest {
    private static final Pattern COORDINATES = Pattern.compile(":([^: ]+):([^: ]+) ");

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

    @Tag("full")
    @ParameterizedTest
    @CsvSource({"lib,tidemark-cli", "lib/stores,tidemark-backup-stores", "lib/schemas,tidemark-console"})
    void everyLibraryIsInTheBillOfMaterials(String directory, String module) throws IOException {
        JsonObject bill = JsonParser.parseString(Files.readString(home.resolve("licenses/" + module + ".cdx.json")))
                .getAsJsonObject();

        assertEveryLibraryIsAmong(
                directory,
                bill.getAsJsonArray("components").asList().stream()
                        .map(JsonElement::getAsJsonObject)
                        .map(each -> each.get("name").getAsString() + "-"
                                + each.get("version").getAsString())
                        .toList());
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
