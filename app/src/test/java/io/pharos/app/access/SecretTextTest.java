package io.pharos.app.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "hunter2",
                "hunter2\r\n",
                "\uFEFFhunter2\n",
                "{\"credentials\":[{\"accessKey\":\"shop\",\"secretKey\":\"hunter2\"}]}\n",
                """
                \uFEFF{"credentials": [
                {"accessKey":"a","secretKey":"1"},
                {"secretKey":"hunter2","planes":["client"],"accessKey":"shop"},
                {"accessKey":"b","secretKey":"2"}]}"""
            })
    void findsTheSecret(String text) {
        assertThat(SecretText.parse(text, "shop")).isEqualTo("hunter2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                " \n",
                "hunter2\nmore",
                "hunter2\u200B",
                "h\0u\0n\0t\0e\0r\0",
                "secretKey: hunter2",
                "{\"accessKey\":\"shop\",\"secretKey\":\"hunter2\"}",
                "{\"username\":\"shop\",\"password\":\"hunter2\"}",
                "{\"credentials\":[{\"accessKey\":\"other\",\"secretKey\":\"hunter2\"}]}"
            })
    void refusesOtherTextWithoutShowingIt(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SecretText.parse(text, "shop"))
                .withMessageNotContaining("hunter2");
    }
}
