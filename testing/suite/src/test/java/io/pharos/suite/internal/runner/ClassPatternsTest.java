package io.pharos.suite.internal.runner;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClassPatternsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            *                                    | true
            KillTest                             | true
            illTest                              | false
            io/pharos/store/KillTest.java        | true
            io/pharos/store/**/*Test             | true
            io/pharos/*Test                      | false
            io/pharos/*/*Test                    | true
            OtherTest,*Kill*                     | true
            **/*,!io/pharos/store/**             | false
            **/*,!io/pharos/base/**,!ReleaseTest | true
            """)
    void selectsByPath(String patterns, boolean selected) {
        assertThat(new ClassPatterns(patterns)
                        .methodsOf("io.pharos.store.KillTest")
                        .isPresent())
                .isEqualTo(selected);
    }

    @Test
    void selectsMethods() {
        String methods = new ClassPatterns("a/KillTest.java#kills*+stops")
                .methodsOf("a.KillTest")
                .orElseThrow();

        assertThat("killsTwice").matches(methods);
        assertThat("stops").matches(methods);
        assertThat("stopsTwice").doesNotMatch(methods);
    }
}
