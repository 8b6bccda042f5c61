// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.command;

import io.tidemark.metadata.image.Endpoint;
import java.util.SortedMap;

/**
 * Replaces the advertised addresses of a broker's listeners other than gRPC.
 *
 * @param listeners addresses by listener name; empty withdraws all
 */
public record SetListeners(ClusterCommand.BrokerLife broker, SortedMap<String, Endpoint> listeners)
        implements ClusterCommand.Extension {}
