// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.differential;

import java.util.List;
import java.util.SortedMap;

/**
 * One request and its normalized response.
 *
 * @param step the step that sent it
 * @param label the API and version, such as {@code Produce v9}
 * @param tags the unusual inputs of the step, to which an allowed difference can refer
 * @param request the request, for reports
 * @param fields the response's values by path
 */
record Exchange(Step step, String label, List<String> tags, Object request, SortedMap<String, String> fields) {
    String api() {
        return label.split(" ", -1)[0];
    }
}
