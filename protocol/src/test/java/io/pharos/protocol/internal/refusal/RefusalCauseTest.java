package io.pharos.protocol.internal.refusal;

import static org.assertj.core.api.Assertions.assertThat;

import io.pharos.protocol.frame.ExtFields;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RefusalCauseTest {
    @ParameterizedTest
    @EnumSource
    void causeSurvivesForwardingWhateverItsRemark(RefusalCause cause) {
        assertThat(RefusalCause.of(
                        RefusalCause.refusalIn(cause.refusal("reworded").toReply())))
                .isEqualTo(cause);
    }

    @ParameterizedTest
    @CsvSource({
        "16, User:shop has no permission to access Topic:orders from 10.0.0.1, MISSING_RIGHT",
        "16, User:shop is not found., UNAUTHENTICATED",
        "16, check signature failed., UNAUTHENTICATED",
        "16, the topic[orders] pulling message is forbidden,",
        "1, User:shop has no permission to access Topic:orders,"
    })
    void remarksOfApacheRocketMqAreUnderstood(int code, String remark, RefusalCause cause) {
        assertThat(RefusalCause.of(code, ExtFields.EMPTY, remark)).isEqualTo(cause);
    }
}
