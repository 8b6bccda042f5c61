// SPDX-License-Identifier: Apache-2.0
package io.tidemark.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The archive accounts for every third-party library that it ships. */
class LicensesTest {
    private final Path home = Distribution.built().home();

    @ParameterizedTest
    @CsvSource({"lib,tidemark-cli", "lib/stores,tidemark-backup-stores"})
    void everyLibraryIsInTheBillOfMaterialsAndTheListOfLicences(String directory, String module) throws IOException {
        String licences = Files.readString(home.resolve("licenses/" + module + ".txt"));
        JsonObject bill = JsonParser.parseString(Files.readString(home.resolve("licenses/" + module + ".cdx.json")))
                .getAsJsonObject();
        List<String> listed = new ArrayList<>();
        for (JsonElement component : bill.getAsJsonArray("components")) {
            String name = component.getAsJsonObject().get("name").getAsString();
            String version = component.getAsJsonObject().get("version").getAsString();
            if (licences.contains(":" + name + ":" + version + " ")) {
                listed.add(name + "-" + version);
            }
        }

        try (Stream<Path> files = Files.list(home.resolve(directory))) {
            assertThat(files.map(file -> file.getFileName().toString()))
                    .filteredOn(name -> name.endsWith(".jar") && !name.startsWith("tidemark-"))
                    .isNotEmpty()
                    .allSatisfy(jar -> assertThat(listed).anyMatch(jar::startsWith));
        }
    }
}
