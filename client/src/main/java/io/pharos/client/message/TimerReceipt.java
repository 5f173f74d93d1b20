package io.pharos.client.message;

/**
 * A broker's acknowledgement of a timer with a name.
 *
 * @param receipt that of the message
 * @param replaced whether a timer of this name was pending in the broker group, and will now never be delivered. If not, an
 *     earlier one has been delivered or cancelled, or there was none. A send that was retried may have replaced itself.
 */
public record TimerReceipt(SendReceipt receipt, boolean replaced) {}
