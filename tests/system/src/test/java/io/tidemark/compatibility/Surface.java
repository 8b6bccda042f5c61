// SPDX-License-Identifier: Apache-2.0
package io.tidemark.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** What programs can depend on: for each owner, such as a type or a command, its members. */
final class Surface {
    /** Prefix of members that callers must provide, so that adding one to a released owner breaks them. */
    static final String REQUIRED = "requires ";

    private final SortedMap<String, SortedSet<String>> owners = new TreeMap<>();

    SortedSet<String> of(String owner) {
        return owners.computeIfAbsent(owner, unused -> new TreeSet<>());
    }

    /** The changes from this surface to {@code current} that break a program. */
    List<String> breaksIn(Surface current) {
        List<String> breaks = new ArrayList<>();
        owners.forEach((owner, members) -> {
            SortedSet<String> now = current.owners.get(owner);
            if (now == null) {
                breaks.add(owner + " is gone");
                return;
            }
            members.stream()
                    .filter(member -> !member.startsWith(REQUIRED) && !now.contains(member))
                    .forEach(member -> breaks.add(owner + " lost " + member));
            now.stream()
                    .filter(member -> member.startsWith(REQUIRED) && !members.contains(member))
                    .forEach(member -> breaks.add(owner + " now " + member));
        });
        return breaks;
    }

    /** Reads owners, each followed by its indented members. */
    static Surface parse(String text) {
        Surface surface = new Surface();
        SortedSet<String> members = new TreeSet<>();
        for (String line : text.lines().toList()) {
            if (line.startsWith(" ")) {
                members.add(line.strip());
            } else {
                members = surface.of(line);
            }
        }
        assertThat(surface.owners).isNotEmpty();
        return surface;
    }

    void save(String name) throws IOException {
        List<String> lines = new ArrayList<>();
        owners.forEach((owner, members) -> {
            lines.add(owner);
            members.forEach(member -> lines.add("  " + member));
        });
        Files.write(Release.LAST.file(name + ".txt"), lines);
    }
}
