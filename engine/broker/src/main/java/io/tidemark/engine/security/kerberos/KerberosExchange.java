// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.security.kerberos;

import java.security.PrivilegedActionException;
import java.security.PrivilegedExceptionAction;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import javax.security.auth.Subject;
import javax.security.auth.callback.Callback;
import javax.security.auth.kerberos.KerberosPrincipal;
import javax.security.sasl.AuthenticationException;
import javax.security.sasl.AuthorizeCallback;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslException;
import javax.security.sasl.SaslServer;
import org.ietf.jgss.GSSException;
import org.jspecify.annotations.Nullable;

/**
 * One GSSAPI login (RFC 4752) of at most three messages. It reads the keytab, but never uses the network. Its methods throw
 * {@link AuthenticationException} for a refusal, and any other {@link SaslException} if a retry may succeed.
 */
public final class KerberosExchange {
    /** Kafka retries these error codes of RFC 4120: a ticket that is not yet valid, and a replay. */
    private static final Pattern RETRIABLE = Pattern.compile("\\((33|34)\\)");

    /** The JDK checks a ticket's times and addresses after it has remembered the login. */
    private static final Pattern REMEMBERED = Pattern.compile("\\((32|33|38)\\)");

    private static final int SHOWN_CHARS_MAX = 200;

    private final KerberosService service;
    private final TicketRate rate;
    private @Nullable SaslServer server;

    /** All exchanges of one rate must run on one thread. */
    public KerberosExchange(KerberosService service, TicketRate rate) {
        this.service = service;
        this.rate = rate;
    }

    /** Returns the response to a message; null if there is none. */
    public byte @Nullable [] respond(byte[] message) throws SaslException {
        if (server != null) {
            GssTokens.checkLength(message);
            return evaluate(server, message);
        }
        checkService(GssTokens.serviceOf(message));
        if (!rate.hasRoom()) {
            throw new SaslException("the node accepts " + TicketRate.PER_SECOND + " Kerberos logins a second");
        }
        server = createServer();
        byte[] response = evaluate(server, message);
        rate.count();
        return response;
    }

    /** The mapped name of the ticket's principal; null until the exchange is complete. */
    public @Nullable String user() throws SaslException {
        return server == null || !server.isComplete()
                ? null
                : service.rules().userOf(server.getAuthorizationID(), service.defaultRealm());
    }

    /** The JDK would try the keys on any name, and keep memory for each such name forever. Clients write hosts in lower case. */
    private void checkService(String claimed) throws AuthenticationException {
        KerberosPrincipal own = service.name();
        String host = own.getName()
                .substring(own.getName().indexOf('/'), own.getName().lastIndexOf('@'));
        if (!claimed.equals(own.getName())
                && !claimed.equals(service.serviceName() + host.toLowerCase(Locale.ROOT) + "@" + own.getRealm())) {
            throw new AuthenticationException("the Kerberos ticket is for " + shown(claimed) + ", but this listener is "
                    + own + "; check the client's sasl.kerberos.service.name, and the host name that it connects to");
        }
    }

    private SaslServer createServer() throws SaslException {
        // Without a host name, the JDK takes the subject's only principal and asks no name server.
        PrivilegedExceptionAction<SaslServer> create = () ->
                Sasl.createSaslServer("GSSAPI", service.serviceName(), null, Map.of(), KerberosExchange::authorize);
        try {
            return Objects.requireNonNull(
                    Subject.doAs(service.subject(), create), "this JVM lacks the module jdk.security.jgss");
        } catch (PrivilegedActionException failed) {
            throw new SaslException("the node cannot use its keytab", failed);
        }
    }

    /** As in Kafka, the authorization id that a client asks for has no effect. */
    private static void authorize(Callback[] callbacks) {
        for (Callback callback : callbacks) {
            if (callback instanceof AuthorizeCallback request) {
                request.setAuthorized(true);
                request.setAuthorizedID(request.getAuthenticationID());
            }
        }
    }

    private byte @Nullable [] evaluate(SaslServer started, byte[] message) throws SaslException {
        try {
            return started.evaluateResponse(message);
        } catch (SaslException failed) {
            String status = minorStatus(failed);
            if (REMEMBERED.matcher(status).find()) {
                rate.count();
            }
            throw RETRIABLE.matcher(status).find()
                    ? new SaslException(reason(failed), failed)
                    : new AuthenticationException(reason(failed), failed);
        } catch (RuntimeException | StackOverflowError malformed) {
            throw new AuthenticationException("the GSSAPI message is not a well-formed Kerberos token", malformed);
        }
    }

    /** The only public place where the JDK gives the Kerberos error code. It does not depend on the locale. */
    private static String minorStatus(SaslException failed) {
        return failed.getCause() instanceof GSSException gss ? String.valueOf(gss.getMinorString()) : "";
    }

    private static String reason(SaslException failed) {
        Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
        return "Kerberos refused the login: " + shown(String.valueOf(cause.getMessage()));
    }

    private static String shown(String text) {
        return text.substring(0, Math.min(text.length(), SHOWN_CHARS_MAX)).replaceAll("\\p{Cc}", "?");
    }
}
