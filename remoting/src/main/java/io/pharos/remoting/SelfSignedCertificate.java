package io.pharos.remoting;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import org.bouncycastle.asn1.ASN1GeneralizedTime;
import org.bouncycastle.asn1.ASN1UTCTime;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** An in-memory certificate for a server that has none configured. It encrypts traffic but proves no identity. */
record SelfSignedCertificate(PrivateKey key, X509Certificate certificate) {
    /**
     * Generates a new key. Blocks, so it must not run on an event loop.
     *
     * @param rsa whether to use RSA, which is much slower to generate than the default P-256
     */
    static SelfSignedCertificate generate(boolean rsa) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(rsa ? "RSA" : "EC");
        generator.initialize(rsa ? 2048 : 256);
        KeyPair pair = generator.generateKeyPair();
        X500Name name = new X500Name("CN=localhost");
        // RFC 5280 reserves this end date for certificates that do not expire.
        Time notAfter = new Time(new ASN1GeneralizedTime("99991231235959Z"));
        Time notBefore = new Time(new ASN1UTCTime("700101000000Z"));
        BigInteger serial = new BigInteger(64, new SecureRandom()).add(BigInteger.ONE);
        try {
            var signer =
                    new JcaContentSignerBuilder(rsa ? "SHA256withRSA" : "SHA256withECDSA").build(pair.getPrivate());
            var signed = new JcaX509v3CertificateBuilder(name, serial, notBefore, notAfter, name, pair.getPublic())
                    .build(signer);
            return new SelfSignedCertificate(
                    pair.getPrivate(), new JcaX509CertificateConverter().getCertificate(signed));
        } catch (OperatorCreationException failure) {
            throw new GeneralSecurityException("cannot sign the certificate", failure);
        }
    }
}
