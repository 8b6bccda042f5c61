// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * One request and its normalized response.
 *
 * @param step the step that sent it
 * @param label the API and version, such as {@code Produce v9}
 * @param tags the unusual inputs of the step, for reports
 * @param cases the known differences that this request may provoke
 * @param request the request, for reports
 * @param fields the response's values by path
 */
record Exchange(
        Step step,
        String label,
        List<String> tags,
        List<Case> cases,
        Object request,
        SortedMap<String, String> fields) {
    static final String OBSERVED = "Observed";

    /** A condition that the step has established, with the places and values that it has computed for the {@link Rule}s. */
    record Case(String name, Map<String, String> values) {}

    /** Only a response, as it is recorded. */
    Exchange(Step step, String label, SortedMap<String, String> fields) {
        this(step, label, List.of(), List.of(), "", fields);
    }

    String api() {
        return label.split(" ", -1)[0];
    }

    Exchange with(SortedMap<String, String> otherFields) {
        return new Exchange(step, label, tags, cases, request, otherFields);
    }
}
