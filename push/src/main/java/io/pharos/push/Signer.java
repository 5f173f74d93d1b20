package io.pharos.push;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import javax.crypto.Mac;

/** The id and the signature of the Standard Webhooks specification. Not thread-safe. */
final class Signer {
    private static final int ID_BYTES = 16;

    private final List<Mac> macs;
    private final MessageDigest digest;

    Signer(List<SigningSecret> secrets) {
        macs = secrets.stream().map(SigningSecret::newMac).toList();
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every JDK has SHA-256", missing);
        }
    }

    /**
     * Receivers drop a request whose id they know. A message's own id cannot serve: its producer chooses the characters, and
     * Apache RocketMQ's client keeps it when an application sends one message object again with another body.
     */
    String webhookId(String group, String topic, String messageId, byte[] body) {
        digest.update((group + ' ' + topic + ' ' + body.length + ' ' + messageId).getBytes(UTF_8));
        return "msg_" + HexFormat.of().formatHex(digest.digest(body), 0, ID_BYTES);
    }

    /** The value of {@code webhook-signature}, with one signature for each secret. */
    String sign(String webhookId, String timestamp, byte[] body) {
        byte[] prefix = (webhookId + '.' + timestamp + '.').getBytes(US_ASCII);
        StringJoiner signatures = new StringJoiner(" ");
        for (Mac mac : macs) {
            mac.update(prefix);
            signatures.add("v1," + Base64.getEncoder().encodeToString(mac.doFinal(body)));
        }
        return signatures.toString();
    }
}
