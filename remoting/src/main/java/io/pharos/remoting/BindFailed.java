package io.pharos.remoting;

import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import org.jspecify.annotations.Nullable;

/** Thrown when a server cannot bind its port. The message names the address, the port, the cause and the remedy. */
public final class BindFailed extends IOException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param setting the configuration keys to change
     * @param cause the error of the operating system; null if there is none
     */
    public BindFailed(String address, int port, Setting setting, @Nullable Throwable cause) {
        super("cannot listen on " + address + ":" + port + ": " + reason(setting, cause), cause);
    }

    private static String reason(Setting setting, @Nullable Throwable cause) {
        String text = cause == null ? "" : String.valueOf(cause.getMessage());
        if (text.contains("in use")) {
            return "address in use; stop the other process or choose another " + setting.port() + setting.orElse();
        }
        if (text.contains("ermission")) {
            return "permission denied; choose a " + setting.port() + " above 1023 or start with the right to use it"
                    + setting.orElse();
        }
        if (cause instanceof UnresolvedAddressException || cause instanceof UnknownHostException) {
            text = "no such host";
        }
        return "address not available (" + text + "); choose a " + setting.address() + " of this machine"
                + setting.orElse();
    }

    /**
     * The configuration keys that an operator can change.
     *
     * @param address key of the address
     * @param port key of the port
     * @param orElse a further remedy, including its leading separator; empty for none
     */
    public record Setting(String address, String port, String orElse) {}
}
