// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.install;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.text.TextFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Takes a store's credentials from the administrator's shell, in a form that works on another host. */
final class StoreVariables {
    /** The variables that name a file with one key, and how such a key shows in it. */
    private static final Map<String, Pattern> KEY_FILES = Map.of(
            "GOOGLE_APPLICATION_CREDENTIALS", Pattern.compile("\"(private_key|refresh_token)\""),
            "AZURE_CLIENT_CERTIFICATE_PATH", Pattern.compile("PRIVATE KEY-----"));

    /** Such files have short-lived tokens, the keys of other accounts, or references to further files and programs. */
    private static final Pattern LOCAL = Pattern.compile(".*_(FILE|PATH|DIR|CONFIG|BUNDLE|PROFILE)");

    private StoreVariables() {}

    /** Whether {@link #copy} returns the content of this variable's file. */
    static boolean isKeyFile(String name) {
        return KEY_FILES.containsKey(name);
    }

    static Map<String, String> copy(List<String> names, Map<String, String> environment) {
        Map<String, String> values = new TreeMap<>();
        for (String name : names.stream()
                .map(String::strip)
                .filter(each -> !each.isEmpty())
                .toList()) {
            if (!name.matches("(AWS|AZURE|GOOGLE)_[A-Z0-9_]+")) {
                throw CommandException.usage("--repo-env takes only names that begin with AWS_, AZURE_ or GOOGLE_:"
                        + " export the variable, and give its name without the value");
            }
            String value = environment.getOrDefault(name, "").strip();
            if (!value.matches("\\P{Cntrl}+")) {
                throw CommandException.usage(
                        "--repo-env names " + name + ", which is unset, empty or not one line: export it first");
            }
            if (!isKeyFile(name) && LOCAL.matcher(name).matches()) {
                throw CommandException.usage(
                        "--repo-env names " + name + ", which refers to files of this machine that the"
                                + " backup's host lacks: name the variables with the key itself, or give that host a cloud role");
            }
            Pattern key = KEY_FILES.get(name);
            values.put(name, key == null ? value : read(name, Path.of(value), key));
        }
        return values;
    }

    private static String read(String name, Path file, Pattern key) {
        try {
            String text = TextFiles.read(file);
            if (!key.matcher(text).find()) {
                throw CommandException.usage("the file of " + name + " has no key that another host could use: give a"
                        + " service account's JSON key, or a PEM file with the private key");
            }
            return text;
        } catch (IOException e) {
            throw CommandException.usage("--repo-env copies the file of " + name + ": " + e.getMessage());
        }
    }
}
