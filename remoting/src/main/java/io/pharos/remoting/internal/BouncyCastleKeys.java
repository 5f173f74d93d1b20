package io.pharos.remoting.internal;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.util.HexFormat;
import java.util.Set;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.PBEParameterSpec;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.pkcs.PBEParameter;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.jcajce.JcePEMDecryptorProviderBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;

/**
 * The part of {@link EncryptedKeys} that cannot be loaded without Bouncy Castle. It installs no provider in the JVM. The library
 * reports malformed content with unchecked exceptions. Stateless.
 */
final class BouncyCastleKeys {
    /** The library's provider has these ciphers, but its decryptor for PKCS#8 does not know them. */
    private static final Set<ASN1ObjectIdentifier> RC2_SCHEMES =
            Set.of(PKCSObjectIdentifiers.pbeWithMD5AndRC2_CBC, PKCSObjectIdentifiers.pbeWithSHA1AndRC2_CBC);

    private BouncyCastleKeys() {}

    static byte[] decryptPkcs8(byte[] der, char[] password) throws GeneralSecurityException {
        try {
            PKCS8EncryptedPrivateKeyInfo info = new PKCS8EncryptedPrivateKeyInfo(der);
            if (RC2_SCHEMES.contains(info.getEncryptionAlgorithm().getAlgorithm())) {
                return decryptPbes1(info, password);
            }
            return info.decryptPrivateKeyInfo(new JcePKCSPBEInputDecryptorProviderBuilder()
                            .setProvider(new BouncyCastleProvider())
                            .build(password))
                    .getEncoded();
        } catch (IOException | PKCSException | RuntimeException failure) {
            throw new GeneralSecurityException(failure);
        }
    }

    private static byte[] decryptPbes1(PKCS8EncryptedPrivateKeyInfo info, char[] password)
            throws GeneralSecurityException, IOException {
        Provider provider = new BouncyCastleProvider();
        String scheme = info.getEncryptionAlgorithm().getAlgorithm().getId();
        PBEParameter parameters =
                PBEParameter.getInstance(info.getEncryptionAlgorithm().getParameters());
        Cipher cipher = Cipher.getInstance(scheme, provider);
        cipher.init(
                Cipher.DECRYPT_MODE,
                SecretKeyFactory.getInstance(scheme, provider).generateSecret(new PBEKeySpec(password)),
                new PBEParameterSpec(
                        parameters.getSalt(), parameters.getIterationCount().intValueExact()));
        return PrivateKeyInfo.getInstance(cipher.doFinal(info.getEncryptedData()))
                .getEncoded();
    }

    static byte[] decryptTraditional(byte[] content, String cipher, String hexIv, char[] password)
            throws GeneralSecurityException {
        try {
            byte[] key = new JcePEMDecryptorProviderBuilder()
                    .setProvider(new BouncyCastleProvider())
                    .build(password)
                    .get(cipher)
                    .decrypt(content, HexFormat.of().parseHex(hexIv));
            // One wrong password in 256 gives valid padding.
            return ASN1Sequence.getInstance(key).getEncoded();
        } catch (IOException | OperatorCreationException | RuntimeException failure) {
            throw new GeneralSecurityException(failure);
        }
    }
}
