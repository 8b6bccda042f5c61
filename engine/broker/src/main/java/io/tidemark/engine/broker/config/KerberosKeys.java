// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.broker.config;

import io.tidemark.config.Setting;
import io.tidemark.config.Settings;
import io.tidemark.config.ValueType;
import io.tidemark.engine.security.kerberos.KerberosService;
import io.tidemark.engine.security.kerberos.NameRules;
import io.tidemark.text.KeytabEntry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The node settings for Kerberos. Every listener, including that of the nodes, may have them under its own prefix. */
public final class KerberosKeys {
    static final String GSSAPI = "GSSAPI";
    static final String JAAS = "gssapi.sasl.jaas.config";

    private static final String SERVICE = "sasl.kerberos.service.name";
    private static final String RULES = "sasl.kerberos.principal.to.local.rules";
    static final String SESSION = "connections.max.reauth.ms";

    static final List<String> NAMES = List.of(JAAS, SERVICE, RULES, SESSION);

    private final Setting<Optional<KeytabEntry>> entry;
    private final Setting<String> serviceName;
    private final Setting<NameRules> rules;
    private final Setting<Long> sessionMs;

    KerberosKeys(Settings all) {
        entry = all.define(
                JAAS,
                "",
                ValueType.of("a JAAS entry for Krb5LoginModule", KerberosKeys::parseEntry)
                        .optional(),
                "The keytab and the service principal for Kerberos. It needs GSSAPI in sasl.enabled.mechanisms.");
        serviceName = all.define(
                SERVICE, "", ValueType.TEXT, "If set, the first component that the service principal must have.");
        rules = all.define(
                RULES,
                "DEFAULT",
                ValueType.of("a comma-separated list of DEFAULT and rules that start with RULE:", NameRules::parse),
                "Maps a Kerberos principal to a user name. DEFAULT takes the first component, in the default realm only.");
        sessionMs = all.define(
                SESSION,
                "0",
                ValueType.millis(0, Integer.MAX_VALUE),
                "Time after which a Kerberos client must log in again. With 0, a session outlasts its ticket."
                        + " Other sessions end when their credential expires or changes.");
    }

    private static KeytabEntry parseEntry(String text) {
        KeytabEntry parsed = KeytabEntry.parse(text);
        if (!parsed.principal().matches("[^/@]+/[^/@]+(@[^/@]+)?")) {
            throw new IllegalArgumentException("must have a principal of the form SERVICE/HOST@REALM");
        }
        Path unused = Path.of(parsed.keytab());
        return parsed;
    }

    Map<String, String> options(NodeValues config) {
        return config.get(entry)
                .map(given -> KerberosService.options(
                        given.principal(), given.keytab(), config.text(rules), config.get(sessionMs)))
                .orElse(Map.of());
    }

    /** The identities of the listeners that offer Kerberos. */
    public List<KerberosService> inUse(NodeValues config) {
        return listeners(config).stream()
                .map(ListenerConfig::logins)
                .filter(logins -> logins.mechanisms().contains(GSSAPI))
                .flatMap(logins -> Stream.ofNullable(KerberosService.of(logins.kerberos())))
                .toList();
    }

    private static List<ListenerConfig> listeners(NodeValues config) {
        List<ListenerConfig> all = new ArrayList<>(ConfigKey.LISTENER_ROLES.named(config));
        ConfigKey.LISTENER_ROLES.kafka(config).ifPresent(all::add);
        all.add(ConfigKey.LISTENER_ROLES.ofNodes(config));
        return all;
    }

    /** Call it after the checks of the listeners. */
    public void check(NodeValues config) throws InvalidConfig {
        boolean isListed = false;
        for (ListenerConfig listener : listeners(config)) {
            isListed |= listener.logins().mechanisms().contains(GSSAPI);
            check(listener);
        }
        if (isListed && inUse(config).isEmpty()) {
            throw new InvalidConfig("sasl.enabled.mechanisms lists GSSAPI, which needs a keytab; set " + JAAS);
        }
        if (!isListed && config.get(entry).isPresent()) {
            throw new InvalidConfig(
                    JAAS + " has no effect; add GSSAPI to the sasl.enabled.mechanisms of a SASL listener");
        }
    }

    private void check(ListenerConfig listener) throws InvalidConfig {
        String own = ListenerOverrides.key(listener.name(), JAAS);
        boolean isListed = listener.logins().mechanisms().contains(GSSAPI);
        KeytabEntry given = listener.settings().get(entry).orElse(null);
        if (given == null) {
            if (isListed && (listener.usesSasl() || listener.hasOwn(ListenerOverrides.MECHANISMS))) {
                throw new InvalidConfig("the listener " + listener.name() + " offers GSSAPI, which needs a keytab; set "
                        + own + " to the entry that Kafka has there, or in the KafkaServer section of its JAAS file");
            }
            return;
        }
        if (!isListed && listener.hasOwn(JAAS)) {
            throw new InvalidConfig(own
                    + " has no effect; give the listener a SASL protocol, and add GSSAPI to sasl.enabled.mechanisms");
        }
        for (String name : List.of(listener.settings().get(serviceName), given.serviceName())) {
            if (isListed && !name.isEmpty() && !given.principal().startsWith(name + "/")) {
                throw new InvalidConfig(
                        "the listener " + listener.name() + " has the principal " + given.principal() + ", so "
                                + SERVICE + " and the option serviceName cannot be " + name + "; correct one of them");
            }
        }
    }
}
