// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.access;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.security.SecurityNames;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The spellings of users and enum constants on the command line. */
final class AccessNames {
    private AccessNames() {}

    /** The name in {@code alice} or {@code User:alice}. */
    static String user(String text) {
        String name = text.replaceFirst("(?i)^User:", "");
        if (name.isBlank()) {
            throw CommandException.usage("the user name is empty");
        }
        return name;
    }

    /** Accepts {@code alice} for {@code User:alice}. Another type, such as {@code Group:}, is left for validation to reject. */
    static String principal(String text) {
        return text.matches("(?i)(?!User:)[a-z]+:.*") ? text : SecurityNames.USER_PREFIX + user(text);
    }

    /** Turns {@code ACL_OPERATION_ALTER_CONFIGS} into {@code alter-configs}. */
    static String label(Enum<?> constant) {
        return constant.name()
                .replaceFirst("^(ACL_(OPERATION|[A-Z]+_TYPE)|AUTHORIZATION_MODE)_", "")
                .toLowerCase(Locale.ROOT)
                .replace('_', '-');
    }

    /** Accepts a label in any case and with any separator, and thus Kafka's {@code AlterConfigs}. */
    static <E extends Enum<E>> E parse(String option, String text, E[] constants) {
        // Protobuf enums begin with UNSPECIFIED and end with UNRECOGNIZED.
        List<E> valid = List.of(constants).subList(1, constants.length - 1);
        return valid.stream()
                .filter(constant -> label(constant).replace("-", "").equalsIgnoreCase(text.replaceAll("[-_ ]", "")))
                .findFirst()
                .orElseThrow(() -> CommandException.usage(option + " must be one of "
                        + valid.stream().map(AccessNames::label).collect(Collectors.joining(", ")) + ", not \"" + text
                        + "\""));
    }
}
