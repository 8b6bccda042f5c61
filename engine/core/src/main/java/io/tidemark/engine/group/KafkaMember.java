// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.group;

import java.util.SortedSet;

/**
 * What a {@link Member} adds when it uses Kafka's consumer protocol. Its topics are these names plus the regex's matches.
 *
 * @param clientHost the client's address
 * @param topicNames topics subscribed by name
 * @param topicRegex subscribed expression; empty for none
 */
public record KafkaMember(String clientHost, SortedSet<String> topicNames, String topicRegex) {}
