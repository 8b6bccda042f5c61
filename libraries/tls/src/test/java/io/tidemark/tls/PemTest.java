// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.pki.CertificateAuthority;
import io.tidemark.pki.CertifiedKey;
import io.tidemark.pki.Validity;
import io.tidemark.text.TextFiles;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.commons.io.ByteOrderMark;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PemTest {
    private static final CertifiedKey USER = CertificateAuthority.create("ca", Validity.days(Validity.DEFAULT_CA_DAYS))
            .issueUser("alice");

    private final Path directory;

    PemTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private Path file(String text) throws IOException {
        return Files.writeString(directory.resolve("file.pem"), text);
    }

    private static String block(String label, byte[] der) {
        return "-----BEGIN " + label + "-----\n" + Base64.getMimeEncoder().encodeToString(der) + "\n-----END " + label
                + "-----";
    }

    @Test
    void ignoresAByteOrderMarkCommentsIndentationAndCrlf() throws IOException {
        Path file = file(
                "\uFEFF" + (USER.certificatePem() + "Bag Attributes: é\n" + USER.keyPem()).replace("\n", "\r\n  "));

        assertThat(KeyMaterial.load(file, file, new StorePasswords(null, null, null))
                        .certificate())
                .isEqualTo(USER.certificate());
    }

    @Test
    void readsPkcs1() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(1_024);
        PrivateKey key = generator.generateKeyPair().getPrivate();
        byte[] pkcs1 =
                PrivateKeyInfo.getInstance(key.getEncoded()).getPrivateKey().getOctets();

        assertThat(Pem.privateKey(file(block("RSA PRIVATE KEY", pkcs1)), null)).isEqualTo(key);
    }

    @Test
    void withoutBouncyCastleReadsPkcs8AndNamesTheDependencyForOtherKeys() throws Exception {
        URL[] libraries = Stream.of(Pem.class, TextFiles.class, ByteOrderMark.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
                .toArray(URL[]::new);
        try (URLClassLoader loader = new URLClassLoader(libraries, ClassLoader.getPlatformClassLoader())) {
            Method read =
                    loader.loadClass(Pem.class.getName()).getDeclaredMethod("privateKey", Path.class, String.class);
            read.setAccessible(true);

            assertThat(read.invoke(null, file(USER.keyPem()), null)).isEqualTo(USER.privateKey());
            assertThatThrownBy(() -> read.invoke(null, file(block("RSA PRIVATE KEY", new byte[8])), null))
                    .cause()
                    .hasMessageContainingAll("bcpkix-jdk18on", "openssl pkey");
        }
    }

    @Test
    void readsSec1AndRejectsEveryTruncationOfIt() throws IOException {
        var secret = ((ECPrivateKey) USER.privateKey()).getS();
        byte[] sec1 =
                new org.bouncycastle.asn1.sec.ECPrivateKey(256, secret, SECObjectIdentifiers.secp256r1).getEncoded();
        Path whole = file(
                block("EC PARAMETERS", SECObjectIdentifiers.secp256r1.getEncoded()) + block("EC PRIVATE KEY", sec1));

        assertThat(((ECPrivateKey) Pem.privateKey(whole, null)).getS()).isEqualTo(secret);
        for (int length = 0; length < sec1.length; length++) {
            assertRejectsKey(block("EC PRIVATE KEY", Arrays.copyOf(sec1, length)), "is corrupt");
        }
    }

    @Test
    void explainsWhatIsWrongWithAFile() throws IOException {
        assertRejectsKey("", "is empty");
        assertRejectsKey("0\u0082\u0001", "is not a PEM file");
        assertRejectsKey(USER.certificatePem(), "contains no PRIVATE KEY, only CERTIFICATE");
        assertRejectsKey(USER.keyPem().substring(0, 80), "is truncated");
        assertRejectsKey(USER.keyPem().repeat(2), "contains 2 private keys");
        assertRejectsKey(block("ENCRYPTED PRIVATE KEY", new byte[8]), "is encrypted");
        assertRejectsKey("x".repeat(2 << 20), "1 MiB");
        assertThatThrownBy(() -> Pem.certificates(file(block("CERTIFICATE", new byte[8]))))
                .hasMessageContaining("is corrupt");
        assertThatThrownBy(() -> Pem.certificates(directory)).hasMessageContaining("not a regular file");
        assertThatThrownBy(() -> Pem.certificates(directory.resolve("none"))).hasMessageContaining("does not exist");
    }

    private void assertRejectsKey(String text, String reason) throws IOException {
        Path file = file(text);
        assertThatThrownBy(() -> Pem.privateKey(file, null))
                .isInstanceOf(TlsException.class)
                .hasMessageContainingAll(file.toString(), reason);
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "genrsa -out key 2048",
                "genrsa -traditional -out key 2048",
                "ecparam -genkey -name prime256v1 -out key",
                "ecparam -genkey -name secp384r1 -out key",
                "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out key"
            })
    void aNodeAcceptsWhatOpensslWrites(String generate) throws Exception {
        openssl(generate);
        openssl(
                "req -x509 -text -key key -out crt -subj /CN=n -addext subjectAltName=URI:tidemark://node/7,DNS:*.nodes.example,IP:::1");
        openssl("pkcs8 -topk8 -in key -out encrypted -passout pass:secret");
        Path certificate = directory.resolve("crt");
        Path encrypted = directory.resolve("encrypted");

        NodeMaterial node = NodeMaterial.load(
                new NodeFiles(certificate, directory.resolve("key"), certificate, null, null, null, null),
                7,
                Set.of("a.nodes.example", "::1", "[::1]"),
                TlsOptions.DEFAULT);

        assertThat(KeyMaterial.load(certificate, encrypted, new StorePasswords("secret", null, null))
                        .chain())
                .isEqualTo(node.key().chain());
        assertThatThrownBy(() -> Pem.privateKey(encrypted, "wrong")).hasMessageContaining("check the password");
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "pkcs8 -topk8",
                "pkcs8 -topk8 -scrypt",
                "pkcs8 -topk8 -v2 camellia128",
                "pkcs8 -topk8 -v2 des3",
                "pkcs8 -topk8 -v2 aes192 -v2prf hmacWithSHA512",
                "pkcs8 -topk8 -v2 aes128 -v2prf hmacWithSHA1",
                "pkcs8 -topk8 -v1 PBE-SHA1-3DES",
                "pkey -traditional -des3",
                "pkey -traditional -aes128",
                "pkey -traditional -aes256"
            })
    void decryptsWhatOpensslEncrypts(String encrypt) throws Exception {
        for (String generate : List.of("genrsa -out key 2048", "ecparam -genkey -name prime256v1 -out key")) {
            openssl(generate);
            openssl("req -x509 -key key -out crt -subj /CN=n");
            Files.writeString(directory.resolve("password"), "sécret");
            openssl(encrypt + " -in key -out encrypted -passout file:password");
            Path encrypted = directory.resolve("encrypted");
            assertThat(Pem.privateKey(file(Files.readString(encrypted).replace('\n', ' ')), "sécret"))
                    .isEqualTo(Pem.privateKey(encrypted, "sécret"));
            assertThatThrownBy(() -> Pem.privateKey(encrypted, "")).hasMessageContaining("check the password");

            assertThat(KeyMaterial.load(directory.resolve("crt"), encrypted, new StorePasswords("sécret", null, null)))
                    .hasToString("CN=n");
            assertThatThrownBy(() -> Pem.privateKey(encrypted, "wrong")).hasMessageContaining("check the password");
        }
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"pkcs8 -topk8 -v2 sm4", "pkey -traditional -camellia128"})
    void anUnsupportedSchemeIsNotReportedAsAWrongPassword(String encrypt) throws Exception {
        openssl("ecparam -genkey -name prime256v1 -out key");
        openssl(encrypt + " -in key -out encrypted -passout pass:secret");

        assertThatThrownBy(() -> Pem.privateKey(directory.resolve("encrypted"), "secret"))
                .hasMessageContaining("other than");
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"pass:secret", "pass:secret -certpbe PBE-SHA1-3DES -keypbe PBE-SHA1-3DES", "pass:"})
    void readsTheStoresThatOpensslExports(String options) throws Exception {
        openssl("req -x509 -newkey rsa:2048 -nodes -keyout key -out crt -subj /CN=n");
        openssl("pkcs12 -export -inkey key -in crt -out store -passout " + options);
        Path store = directory.resolve("store");

        assertThat(KeyMaterial.load(
                        store, store, new StorePasswords(null, options.equals("pass:") ? null : "secret", null)))
                .hasToString("CN=n");
    }

    private void openssl(String arguments) throws Exception {
        Process process = new ProcessBuilder(("openssl " + arguments).split(" ", -1))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
