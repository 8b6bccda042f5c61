// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.security.auth.module.Krb5LoginModule;
import io.tidemark.integration.kafka.DataClients;
import io.tidemark.metadata.ratis.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.security.auth.Subject;
import javax.security.auth.login.LoginException;

/**
 * MIT's KDC from {@code build/install-kerberos}, on loopback and in one directory. It serves the default realm, a realm that this
 * one trusts, and one that it does not. This JVM uses it until it is closed.
 */
final class Kdc implements AutoCloseable {
    static final String REALM = "HOME.TEST";
    static final String TRUSTED = "PARTNER.TEST";
    static final String FOREIGN = "FOREIGN.TEST";

    private static final List<String> REALMS = List.of(REALM, TRUSTED, FOREIGN);
    private static final String PROPERTY = "java.security.krb5.conf";

    private final Path directory;
    private final Path config;
    private Process process;

    Kdc(Path directory) throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/sbin/krb5kdc")), "run build/install-kerberos");
        this.directory = directory;
        config = Files.writeString(
                directory.resolve("krb5.conf"), configuration(FreePorts.take(1).get(0)));
        for (String realm : REALMS) {
            succeed("/usr/sbin/kdb5_util", "-r", realm, "-P", "master", "create", "-s");
        }
        for (String realm : List.of(REALM, TRUSTED)) {
            admin(realm, "addprinc -pw shared krbtgt/" + REALM + "@" + TRUSTED);
        }
        System.setProperty(PROPERTY, config.toString());
        start();
    }

    private String configuration(int port) {
        StringBuilder text = new StringBuilder("""
                [libdefaults]
                default_realm = HOME.TEST
                dns_lookup_kdc = false
                dns_lookup_realm = false
                dns_uri_lookup = false
                dns_canonicalize_hostname = false
                qualify_shortname = ""
                rdns = false
                udp_preference_limit = 1
                clockskew = 5
                [domain_realm]
                localhost = HOME.TEST
                [logging]
                kdc = STDERR
                [realms]
                """);
        for (String realm : REALMS) {
            text.append("""
                    NAME = {
                    kdc = ADDRESS
                    kdc_listen = ADDRESS
                    kdc_tcp_listen = ADDRESS
                    database_name = DIRECTORY/NAME.db
                    key_stash_file = DIRECTORY/NAME.stash
                    }
                    """.replace("NAME", realm)
                    .replace("ADDRESS", "127.0.0.1:" + port)
                    .replace("DIRECTORY", directory.toString()));
        }
        return text.toString();
    }

    void start() throws Exception {
        Path log = directory.resolve("kdc.log");
        process = command("/usr/sbin/krb5kdc", "-n", "-r", REALM, "-r", TRUSTED, "-r", FOREIGN)
                .redirectOutput(log.toFile())
                .start();
        DataClients.await(() -> !process.isAlive() || Files.readString(log).contains("commencing operation"));
        assertThat(process.isAlive()).as("%s", Files.readString(log)).isTrue();
    }

    void stop() {
        process.destroyForcibly().onExit().join();
    }

    /** Creates a principal, which must have a realm, and its keytab. */
    void add(String principal, String options) throws Exception {
        admin(realmOf(principal), "addprinc -randkey " + options + " " + principal);
        rotate(principal, keytab(principal));
    }

    /** Gives the principal a new key, and appends that to a keytab. */
    void rotate(String principal, Path keytab) throws Exception {
        admin(realmOf(principal), "ktadd -k " + keytab + " " + principal);
    }

    Path keytab(String principal) {
        return directory.resolve(principal.replace('/', '_') + ".keytab");
    }

    String jaas(String principal) {
        return Krb5LoginModule.class.getName()
                + " required useKeyTab=true storeKey=true refreshKrb5Config=true keyTab=\"" + keytab(principal)
                + "\" principal=\"" + principal + "\";";
    }

    /** Also makes the JDK read this KDC's configuration. */
    Subject login(String principal) throws LoginException {
        Subject subject = new Subject();
        Krb5LoginModule module = new Krb5LoginModule();
        module.initialize(
                subject,
                null,
                new HashMap<>(),
                Map.of(
                        "useKeyTab", "true",
                        "doNotPrompt", "true",
                        "refreshKrb5Config", "true",
                        "keyTab", keytab(principal).toString(),
                        "principal", principal));
        module.login();
        module.commit();
        return subject;
    }

    private static String realmOf(String principal) {
        return principal.substring(principal.indexOf('@') + 1);
    }

    private void admin(String realm, String query) throws Exception {
        succeed("/usr/sbin/kadmin.local", "-r", realm, "-p", "test", "-q", query);
    }

    private void succeed(String... words) throws Exception {
        assertThat(run("", words)).startsWith("0 ");
    }

    /** Runs a program that uses this KDC. Returns the exit code, a space and the output. */
    String run(String input, String... words) throws IOException, InterruptedException {
        Path output = directory.resolve("output");
        Process program = command(words)
                .redirectInput(
                        Files.writeString(directory.resolve("input"), input).toFile())
                .redirectOutput(output.toFile())
                .start();
        try {
            return program.waitFor() + " " + Files.readString(output);
        } finally {
            program.destroyForcibly();
        }
    }

    private ProcessBuilder command(String... words) {
        ProcessBuilder builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.environment().put("KRB5_CONFIG", config.toString());
        builder.environment().put("KRB5_KDC_PROFILE", config.toString());
        builder.environment().put("KRB5CCNAME", "FILE:" + directory.resolve("tickets"));
        builder.environment().put("KRB5RCACHEDIR", directory.toString());
        return builder;
    }

    @Override
    public void close() {
        stop();
        System.clearProperty(PROPERTY);
    }
}
