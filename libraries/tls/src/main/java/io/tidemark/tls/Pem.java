// SPDX-License-Identifier: Apache-2.0
package io.tidemark.tls;

import io.tidemark.text.TextFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.io.ByteOrderMark;
import org.jspecify.annotations.Nullable;

/** Reads PEM files (RFC 7468). Text outside the blocks, a byte order mark, indentation and CRLF line endings are ignored. UTF-16 is accepted. */
public final class Pem {
    /** The first byte of a DER file, as opposed to PEM. */
    static final int DER_SEQUENCE = 0x30;

    private static final int FILE_MAX_BYTES = 1 << 20;
    private static final Pattern DEK_INFO = Pattern.compile("DEK-Info: *[\\w-]+,\\p{XDigit}{16}(\\p{XDigit}{16})?");
    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");

    private Pem() {}

    private record Block(String label, String body) {
        /** With the line breaks that a shell variable may have removed. */
        String text() {
            Matcher cipher = DEK_INFO.matcher(body);
            boolean hasHeaders = cipher.find();
            return "-----BEGIN " + label + "-----\n"
                    + (hasHeaders ? "Proc-Type: 4,ENCRYPTED\n" + cipher.group() + "\n\n" : "")
                    + body.substring(hasHeaders ? cipher.end() : 0).replaceAll("\\s", "")
                    + "\n-----END " + label + "-----";
        }

        byte[] decode() {
            return Base64.getDecoder().decode(body.replaceAll("\\s", ""));
        }
    }

    /** The certificates of a file, in order; at least one. */
    public static List<X509Certificate> certificates(Path file) throws TlsException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks(file, "CERTIFICATE")) {
            try {
                certificates.add((X509Certificate) CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(block.decode())));
            } catch (CertificateException | IllegalArgumentException e) {
                throw new TlsException(
                        "certificate " + (certificates.size() + 1) + " in " + file
                                + " is corrupt; copy or issue it again",
                        e);
            }
        }
        return List.copyOf(certificates);
    }

    /**
     * The only private key of a file: RSA, EC or EdDSA, in PKCS#8, PKCS#1 or SEC1 format.
     *
     * @param password decrypts an encrypted key; ignored for other keys
     */
    public static PrivateKey privateKey(Path file, @Nullable String password) throws TlsException {
        List<Block> keys = blocks(file, "PRIVATE KEY");
        if (keys.size() > 1) {
            throw new TlsException(
                    file + " contains " + keys.size() + " private keys; keep only the certificate's key");
        }
        Block key = keys.get(0);
        boolean encrypted = key.label().startsWith("ENCRYPTED") || key.body().contains("Proc-Type:");
        if (encrypted && password == null) {
            throw new TlsException("the private key in " + file
                    + " is encrypted; set its password, or decrypt it with `openssl pkey`");
        }
        try {
            return KeyFormats.fromPkcs8(
                    key.label().equals("PRIVATE KEY")
                            ? key.decode()
                            : KeyFormats.OpenSsl.toPkcs8(key.text(), Objects.requireNonNullElse(password, "")));
        } catch (NoSuchAlgorithmException e) {
            throw new TlsException(
                    "the private key in " + file
                            + " is encrypted with a cipher other than AES-CBC and 3DES; convert it with `openssl pkcs8 -topk8`",
                    e);
        } catch (GeneralSecurityException | IOException | RuntimeException e) {
            throw new TlsException(
                    encrypted
                            ? "cannot decrypt the private key in " + file
                                    + "; check the password, or decrypt it with `openssl pkey`"
                            : "the private key in " + file
                                    + " is corrupt or of an unsupported type; use an RSA key, or an EC key on P-256 or P-384",
                    e);
        }
    }

    /** The decoded blocks of one kind; at least one. Bad Base64 causes an {@link IllegalArgumentException}. */
    static List<byte[]> contents(Path file, String kind) throws TlsException {
        return blocks(file, kind).stream().map(Block::decode).toList();
    }

    /** The blocks whose label ends with {@code kind}; at least one. */
    private static List<Block> blocks(Path file, String kind) throws TlsException {
        String text = text(file);
        List<Block> blocks = new ArrayList<>();
        Set<String> labels = new TreeSet<>();
        Matcher begin = BEGIN.matcher(text);
        for (int end = 0; begin.find(end); ) {
            String label = begin.group(1);
            end = text.indexOf("-----END " + label + "-----", begin.end());
            if (end < 0) {
                throw new TlsException(file + " is truncated: a " + label + " block has no END line; copy it again");
            }
            labels.add(label);
            if (label.endsWith(kind)) {
                blocks.add(new Block(label, text.substring(begin.end(), end)));
            }
        }
        if (labels.isEmpty()) {
            throw new TlsException(file
                    + (text.isBlank()
                            ? " is empty; it must contain a " + kind + " in PEM format"
                            : " is not a PEM file; convert it with openssl, or save it as UTF-8"));
        }
        if (blocks.isEmpty()) {
            throw new TlsException(file + " contains no " + kind + ", only " + String.join(" and ", labels)
                    + "; check which file each ssl.*.location setting names");
        }
        return blocks;
    }

    /** UTF-8, or UTF-16 with a byte order mark, which is how Windows PowerShell saves a command's output. */
    static String text(Path file) throws TlsException {
        byte[] bytes = read(file);
        ByteOrderMark mark = TextFiles.byteOrderMark(bytes).orElse(null);
        int start = mark == null ? 0 : mark.length();
        Charset charset = mark == null ? StandardCharsets.UTF_8 : Charset.forName(mark.getCharsetName());
        // Text outside the blocks, such as a bag's attributes, may have any encoding.
        return new String(bytes, start, bytes.length - start, charset);
    }

    static byte[] read(Path file) throws TlsException {
        // Opening a named pipe would block, and it could not be read a second time.
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new TlsException(file + " is not a regular file; name a PEM file");
        }
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(FILE_MAX_BYTES + 1);
        } catch (NoSuchFileException e) {
            throw new TlsException(file + " does not exist; check the path", e);
        } catch (AccessDeniedException e) {
            throw new TlsException("cannot read " + file + ": permission denied; check its owner and mode", e);
        } catch (IOException e) {
            throw new TlsException("cannot read " + file + ": " + e.getMessage(), e);
        }
        if (bytes.length > FILE_MAX_BYTES) {
            throw new TlsException(file + " exceeds the limit of 1 MiB for a PEM file; check the path");
        }
        return bytes;
    }
}
