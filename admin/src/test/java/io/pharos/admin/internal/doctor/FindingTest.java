package io.pharos.admin.internal.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.admin.internal.rpc.Outcome;
import io.pharos.protocol.frame.ResponseCode;
import org.junit.jupiter.api.Test;

class FindingTest {
    private static String remedyFor(String denial) {
        return Finding.notChecked(new Outcome("broker-a", false, denial, ResponseCode.NO_PERMISSION))
                .remedy();
    }

    @Test
    void wrongUserKeyIsNotBlamedOnTheCaller() {
        assertThat(remedyFor("User:admin has a secret that this broker cannot decrypt."))
                .contains("userKeyFile")
                .doesNotContain("--credentials");
    }

    @Test
    void otherDenialsAskForCredentials() {
        assertThat(remedyFor("User:admin check signature failed.")).contains("--credentials");
    }
}
