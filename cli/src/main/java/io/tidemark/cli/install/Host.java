// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.install;

import io.tidemark.cli.terminal.CommandException;
import java.util.Locale;

/** A machine with one node. */
record Host(int nodeId, String name, String rack, boolean isVoter) {
    /** Reads {@code HOST=RACK}, for a node that has no id yet. */
    static Host parse(String text) {
        String[] parts = text.split("=", 2);
        String name = parts[0].strip().toLowerCase(Locale.ROOT);
        String rack = parts.length == 2 ? parts[1].strip() : "";
        if (!name.matches("[a-z0-9]([a-z0-9.-]{0,240}[a-z0-9])?")) {
            throw CommandException.usage("'" + parts[0] + "' is not a host: give a DNS name or an IPv4 address,"
                    + " without a scheme or port, as in node1.example.net=rack-a");
        }
        if (name.matches("localhost|0\\.0\\.0\\.0|127(\\.\\d+){3}")) {
            throw CommandException.usage("other machines cannot reach " + name + ": give the host's own name, or run"
                    + " 'tidemark cluster start --secure' for a cluster on this machine");
        }
        if (!rack.matches("\\w[\\w./-]{0,99}")) {
            throw CommandException.usage("host " + name + " needs a rack of letters, digits and _./-, to keep replicas"
                    + " apart: write " + name + "=RACK, with the name of its rack or zone");
        }
        return new Host(0, name, rack, false);
    }

    Host asNode(int id, boolean votes) {
        return new Host(id, name, rack, votes);
    }
}
