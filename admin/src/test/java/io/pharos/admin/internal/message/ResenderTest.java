package io.pharos.admin.internal.message;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.admin.internal.rpc.AdminException;
import io.pharos.protocol.frame.ResponseCode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResenderTest {
    @ParameterizedTest
    @ValueSource(
            ints = {ResponseCode.FLUSH_DISK_TIMEOUT, ResponseCode.SLAVE_NOT_AVAILABLE, ResponseCode.FLUSH_SLAVE_TIMEOUT
            })
    void unconfirmedCopyDoesNotReleaseTheOriginal(int code) {
        Resender.Copy copy = new Resender.Copy(null, "orders", 0, code);

        assertThatThrownBy(copy::verify).isInstanceOf(AdminException.class).hasMessageContaining("code " + code);
    }
}
