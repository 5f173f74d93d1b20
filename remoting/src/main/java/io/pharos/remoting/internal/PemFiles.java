package io.pharos.remoting.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads certificates and private keys in PEM form. Stateless. */
public final class PemFiles {
    private static final Pattern KEY = Pattern.compile("-----BEGIN (?<type>ENCRYPTED |RSA |EC |)PRIVATE KEY-----"
            + "(?:\\s*Proc-Type: 4,ENCRYPTED\\s*DEK-Info: (?<cipher>[\\w-]+),(?<iv>\\p{XDigit}+)\\s)?"
            + "(?<content>[A-Za-z0-9+/=\\s]*)-----END ");
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN ((?:X509 |TRUSTED )?CERTIFICATE|PKCS7)-----[^-]*(-----END \\1-----)?");
    private static final List<String> KEY_ALGORITHMS = List.of("RSA", "EC", "Ed25519");

    private PemFiles() {}

    /** The certificates of a file's content, at least one, in its order. Keys and other text are skipped. */
    public static X509Certificate[] certificates(byte[] pem) throws IOException, GeneralSecurityException {
        List<X509Certificate> found = new ArrayList<>();
        String text = textOf(pem);
        // The JDK would return the certificates before such a block, which are only a part of the chain.
        if (CERTIFICATE.matcher(text).results().anyMatch(block -> block.group(2) == null)) {
            throw new GeneralSecurityException("a certificate in the file has no END line");
        }
        String blocks = CERTIFICATE
                .matcher(text)
                .results()
                .map(block -> block.group() + "\n")
                .collect(Collectors.joining());
        // Without any PEM block, it may be DER.
        byte[] content = text.contains("-----BEGIN ") ? blocks.getBytes(StandardCharsets.US_ASCII) : pem;
        try (ByteArrayInputStream in = new ByteArrayInputStream(content)) {
            for (Certificate certificate :
                    CertificateFactory.getInstance("X.509").generateCertificates(in)) {
                found.add((X509Certificate) certificate);
            }
        }
        if (found.isEmpty()) {
            throw new GeneralSecurityException("no certificate in the file");
        }
        return found.toArray(new X509Certificate[0]);
    }

    /** The private key of a file's content: PKCS#8, PKCS#1 or SEC 1. Each may be encrypted. */
    public static PrivateKey privateKey(byte[] pem, @Nullable String password)
            throws IOException, GeneralSecurityException {
        Matcher block = KEY.matcher(textOf(pem));
        if (!block.find()) {
            throw new GeneralSecurityException(
                    "no PKCS#8 private key in the file (BEGIN PRIVATE KEY), and no RSA or EC private key");
        }
        byte[] der = Base64.getMimeDecoder().decode(block.group("content"));
        if (block.group("cipher") != null) {
            der = EncryptedKeys.decryptTraditional(der, block.group("cipher"), block.group("iv"), password);
        }
        PKCS8EncodedKeySpec spec = new PKCS8EncodedKeySpec(
                switch (block.group("type")) {
                    case "ENCRYPTED " -> EncryptedKeys.decryptPkcs8(der, password);
                    case "RSA " -> TraditionalKeys.ofRsa(der);
                    case "EC " -> TraditionalKeys.ofEc(der);
                    default -> der;
                });
        InvalidKeySpecException last = null;
        for (String algorithm : KEY_ALGORITHMS) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(spec);
            } catch (InvalidKeySpecException other) {
                last = other;
            }
        }
        throw new GeneralSecurityException("the private key is none of " + KEY_ALGORITHMS, last);
    }

    /** Throws if the key does not match the certificate, as happens while the two files are being replaced. */
    public static void requirePair(X509Certificate certificate, PrivateKey key) throws GeneralSecurityException {
        String algorithm = switch (key.getAlgorithm().toUpperCase(Locale.ROOT)) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
        byte[] probe = {1, 2, 3, 4};
        Signature signer = Signature.getInstance(algorithm);
        signer.initSign(key);
        signer.update(probe);
        byte[] signature = signer.sign();
        signer.initVerify(certificate.getPublicKey());
        signer.update(probe);
        if (!signer.verify(signature)) {
            throw new GeneralSecurityException("the private key is not that of the certificate");
        }
    }

    /** Windows PowerShell writes UTF-16 with a byte order mark. */
    private static String textOf(byte[] pem) {
        String text = new String(pem, StandardCharsets.ISO_8859_1);
        return text.startsWith("\377\376") || text.startsWith("\376\377")
                ? new String(pem, StandardCharsets.UTF_16)
                : text;
    }
}
