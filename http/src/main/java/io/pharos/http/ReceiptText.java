package io.pharos.http;

import io.pharos.broker.frontend.call.Handles;
import io.pharos.broker.frontend.message.InvalidInput;
import java.util.regex.Pattern;

/**
 * A receipt as clients see it: the message's id, a dot and the receipt handle. The trace of an acknowledgement needs the id.
 *
 * @param messageId empty if it has characters that would be awkward in a shell
 */
record ReceiptText(String messageId, Handles.Receipt receipt) {
    private static final Pattern PLAIN_ID = Pattern.compile("[\\w-]{1,64}");

    static String of(String messageId, Handles.Receipt receipt) {
        return (PLAIN_ID.matcher(messageId).matches() ? messageId : "") + "." + receipt.text();
    }

    /** Throws {@link InvalidInput} unless the text is a receipt of this group and topic. */
    static ReceiptText parse(RequestPath target, String text) {
        int dot = text.indexOf('.');
        String id = text.substring(0, Math.max(0, dot));
        return new ReceiptText(
                PLAIN_ID.matcher(id).matches() ? id : "",
                Handles.Receipt.parse(target.group(), target.topic(), text.substring(dot + 1)));
    }
}
