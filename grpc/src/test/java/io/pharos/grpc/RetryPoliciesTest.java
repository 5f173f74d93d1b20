package io.pharos.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import apache.rocketmq.v2.ExponentialBackoff;
import apache.rocketmq.v2.Language;
import apache.rocketmq.v2.RetryPolicy;
import io.pharos.protocol.broker.GroupConfig;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetryPoliciesTest {
    private static final String EXPONENTIAL = """
            {"type":"EXPONENTIAL","exponentialRetryPolicy":{"initial":5000,"max":60000,"multiplier":2}}""";
    private static final String LISTED = """
            {"type":"CUSTOMIZED","customizedRetryPolicy":{"next":[200,1500,3000]}}""";

    private static RetryPolicy policy(String json, Language language, String version) {
        String group = "{\"groupName\":\"g\",\"groupRetryPolicy\":" + json + "}";
        return RetryPolicies.of(GroupConfig.decode(StandardCharsets.UTF_8.encode(group)), new Sdk(language, version));
    }

    /** Python reads only the seconds of a list. */
    private static List<Long> pythonSeconds(String json) {
        return policy(json, Language.PYTHON, "5.1.1").getCustomizedBackoff().getNextList().stream()
                .map(com.google.protobuf.Duration::getSeconds)
                .toList();
    }

    @Test
    void pythonGetsEveryPolicyAsAListOfWholeSeconds() {
        assertThat(pythonSeconds(EXPONENTIAL)).containsExactly(5L, 10L, 20L, 40L, 60L);
        assertThat(pythonSeconds(LISTED)).containsExactly(1L, 2L, 3L);
        assertThat(pythonSeconds(EXPONENTIAL.replace(":2}", ":1}")))
                .containsOnly(5L)
                .hasSizeLessThan(100);
    }

    @ParameterizedTest
    @CsvSource({"1.0.8,5000,60000", "1.0.1,5000,60000", "1.0.10,5,60", "2.0.0-rc1,5,60", "unknown,5,60"})
    void nodeGetsMillisecondsInPlaceOfSecondsWhileItConfusesThem(String version, long initial, long max) {
        ExponentialBackoff backoff =
                policy(EXPONENTIAL, Language.NODE_JS, version).getExponentialBackoff();

        assertThat(backoff.getInitial().getSeconds()).isEqualTo(initial);
        assertThat(backoff.getMax().getSeconds()).isEqualTo(max);
    }

    @Test
    void otherSdksGetThePolicyAsItIs() {
        assertThat(policy(EXPONENTIAL, Language.JAVA, "1.0.8")
                        .getExponentialBackoff()
                        .getInitial())
                .isEqualTo(Resources.duration(5_000));
        assertThat(policy(LISTED, Language.GOLANG, "5.1.4").getCustomizedBackoff().getNextList().stream()
                        .map(Resources::millis))
                .containsExactly(200L, 1_500L, 3_000L);
    }

    @Test
    void cppGetsAnExponentialPolicyAsAList() {
        assertThat(policy(EXPONENTIAL, Language.CPP, "5.0.3")
                        .getCustomizedBackoff()
                        .getNextList())
                .map(Resources::millis)
                .containsExactly(5_000L, 10_000L, 20_000L, 40_000L, 60_000L);
    }
}
