// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security;

import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;

/** Makes a Kafka client present its JAAS password as a token, without inspecting it. */
public final class FixedToken implements AuthenticateCallbackHandler {
    private String token = "";

    @Override
    public void configure(Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
        token = String.valueOf(entries.get(0).getOptions().get("password"));
    }

    @Override
    public void handle(Callback[] callbacks) {
        if (callbacks[0] instanceof OAuthBearerTokenCallback callback) {
            callback.token(
                    new BasicOAuthBearerToken(token, Set.of(), System.currentTimeMillis() + 3_600_000, "alice", null));
        }
    }

    @Override
    public void close() {}
}
