package io.pharos.protocol.internal.retry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pharos.protocol.broker.GroupConfig;
import io.pharos.protocol.frame.RequestFailed;
import io.pharos.protocol.internal.backoff.ApacheBackoff;
import io.pharos.protocol.internal.backoff.RetryBackoff;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetryPolicyTest {
    private static final GroupConfig NEW = GroupConfig.of("g");
    private static final GroupConfig WITH_POLICY = RetryPolicy.withLimit(NEW, 5, true)
            .withAttributes(Map.of("+retry.backoff", "1s..10m"))
            .following(NEW);

    /** What {@code mqadmin updateSubGroup} sends. */
    private static GroupConfig byMqadmin(String members) {
        return GroupConfig.decode(UTF_8.encode("{\"groupName\":\"g\"," + members + "}"));
    }

    @Test
    void policyIsStoredInApachesFormToo() {
        assertThat(WITH_POLICY.retryMaxTimes()).isEqualTo(5);
        assertThat(ApacheBackoff.in(WITH_POLICY.others()))
                .isEqualTo(new ApacheBackoff(true, List.of(1_000L, 600_000L), 2));

        GroupConfig listed =
                WITH_POLICY.withAttributes(Map.of("+retry.backoff", "5s,1m")).following(WITH_POLICY);
        assertThat(ApacheBackoff.in(listed.others())).isEqualTo(new ApacheBackoff(false, List.of(5_000L, 60_000L), 0));
    }

    /** Stores have this form, so it must not change. */
    @Test
    void storedPolicyKeepsItsMeaning() {
        GroupConfig stored = byMqadmin("""
                "attributes":{"retry.backoff":"1s..10m"},"pharosRetryLimit":5,"retryMaxTimes":5,"groupRetryPolicy":\
                {"exponentialRetryPolicy":{"initial":1000,"max":600000,"multiplier":2},"type":"EXPONENTIAL"}""");

        assertThat(stored).isEqualTo(WITH_POLICY);
        assertThat(RetryPolicy.of(stored)).isEqualTo(new RetryPolicy(5, true, RetryBackoff.parse("1s..10m")));
    }

    @Test
    void defaultsLeaveNoTrace() {
        GroupConfig reset = RetryPolicy.withLimit(WITH_POLICY, 16, true).withAttributes(Map.of("-retry.backoff", ""));

        assertThat(reset.following(WITH_POLICY)).isEqualTo(NEW);
    }

    @Test
    void limitReplacesOnlyTheDefaultOfApachesClients() {
        RetryPolicy policy = RetryPolicy.of(WITH_POLICY);

        assertThat(policy.limitFor(16)).isEqualTo(5);
        assertThat(policy.limitFor(9)).isEqualTo(9);
    }

    @Test
    void valuesOfMqadminKeepTheirMeaningForApachesClients() {
        GroupConfig request = byMqadmin("\"retryMaxTimes\":3,\"groupRetryPolicy\":{\"type\":\"EXPONENTIAL\"}");

        GroupConfig after = request.following(NEW);
        assertThat(RetryPolicy.of(after)).isEqualTo(new RetryPolicy(3, false, null));
        assertThat(after.others()).containsExactly(Map.entry("groupRetryPolicy", "{\"type\":\"EXPONENTIAL\"}"));
        assertThat(RetryPolicy.of(request.following(WITH_POLICY)).backoff()).isNull();
    }

    @Test
    void lowerLimitOfMqadminGivesApachesClientsNoMoreRetries() {
        assertThat(RetryPolicy.of(byMqadmin("\"retryMaxTimes\":1").following(WITH_POLICY))
                        .limitFor(16))
                .isEqualTo(1);
        assertThat(RetryPolicy.of(RetryPolicy.withLimit(WITH_POLICY, 1, false)
                                .withAttributes(Map.of())
                                .following(WITH_POLICY))
                        .limitFor(16))
                .as("a file that says so")
                .isEqualTo(16);
    }

    @Test
    void updateThatChoosesNoOtherValuesKeepsThePolicy() {
        String reordered = "{\"type\":\"EXPONENTIAL\",\"exponentialRetryPolicy\":{\"max\":600000,\"initial\":1000}}";

        assertThat(byMqadmin("\"retryMaxTimes\":5").following(WITH_POLICY)).isEqualTo(WITH_POLICY);
        assertThat(byMqadmin("\"retryMaxTimes\":5,\"groupRetryPolicy\":" + reordered)
                        .following(WITH_POLICY))
                .isEqualTo(WITH_POLICY);
    }

    /** Sixteen retries with the short delays of another limit would be nobody's choice. */
    @Test
    void updateByMqadminThatResetsTheLimitResetsTheBackoffToo() {
        assertThat(byMqadmin("\"retryMaxTimes\":16").following(WITH_POLICY)).isEqualTo(NEW);

        GroupConfig onlyBackoff = RetryPolicy.withLimit(WITH_POLICY, 16, true)
                .withAttributes(Map.of())
                .following(WITH_POLICY);
        assertThat(RetryPolicy.of(onlyBackoff).backoff()).isNotNull();
        assertThat(byMqadmin("\"retryMaxTimes\":16").following(onlyBackoff)).isEqualTo(onlyBackoff);
    }

    @ParameterizedTest
    @CsvSource({"16, 99", "-1, 99", "0, 0", "20, 20"})
    void listenerKeepsItsDefaultUnlessALimitWasChosen(int stored, int expected) {
        assertThat(RetryPolicy.of(byMqadmin("\"retryMaxTimes\":" + stored)).limitOr(99))
                .isEqualTo(expected);
    }

    @Test
    void brokerRefusesABadBackoff() {
        assertThatThrownBy(
                        () -> NEW.withAttributes(Map.of("+retry.backoff", "5")).following(NEW))
                .isInstanceOf(RequestFailed.class)
                .hasMessageContaining("such as 1s..10m");
    }

    @Test
    void causeIsOneLineWithinItsLimit() {
        assertThat(FailureCause.of("a\n\u0001\u009bb")).isEqualTo("a b");
        assertThat(FailureCause.of("错".repeat(5_000)).getBytes(UTF_8)).hasSize(FailureCause.MAX_BYTES);
        assertThat(FailureCause.of("x".repeat(999) + "😀")).isEqualTo("x".repeat(999));
    }
}
