// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.source;

import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.ClientKeys;
import io.tidemark.client.metadata.ClientSecurity;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.jspecify.annotations.Nullable;

/** Supplies the current password or token for each login at a Kafka source. Public because Kafka's client instantiates it. */
public final class SourceLogin implements AuthenticateCallbackHandler {
    private @Nullable ClientConfig config;

    @Override
    public void configure(Map<String, ?> settings, String mechanism, List<AppConfigurationEntry> modules) {
        config = SourceSecurity.in(settings).config();
    }

    @Override
    public void handle(Callback[] callbacks) throws IOException, UnsupportedCallbackException {
        ClientSecurity security = new ClientSecurity(Objects.requireNonNull(config));
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback name) {
                name.setName(config.get(ClientKeys.SASL_USERNAME));
            } else if (callback instanceof PasswordCallback password) {
                password.setPassword(security.secret().toCharArray());
            } else if (callback instanceof OAuthBearerTokenCallback token) {
                // Only the value is sent. The broker reads the principal and the lifetime from it.
                token.token(new BasicOAuthBearerToken(security.secret(), Set.of(), Long.MAX_VALUE, "mirror", 0L));
            } else {
                throw new UnsupportedCallbackException(callback);
            }
        }
    }

    @Override
    public void close() {}
}
