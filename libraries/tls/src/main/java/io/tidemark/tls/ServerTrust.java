// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import java.security.cert.X509Certificate;

/** The servers that a client trusts. */
record ServerTrust(Authorities servers, boolean verifiesHosts) implements TrustPolicy {
    @Override
    public boolean verifiesHost(X509Certificate server) {
        return verifiesHosts;
    }
}
