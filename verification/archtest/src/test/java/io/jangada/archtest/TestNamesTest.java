// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.archtest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A test's name says the behaviour. A code such as {@code a17} tells the reader nothing. */
@Tag("slow")
class TestNamesTest {
    /** Matches a method, class or display name that begins with one letter and a number. */
    private static final Pattern CODED_NAME = Pattern
            .compile("(?:void |class |@DisplayName\\(\")[A-Za-z]\\d\\w*");

    @Test
    void noTestNameBeginsWithACode() throws IOException {
        assertThat(NamedTests.read().find(CODED_NAME))
                .as("names that should say the behaviour, like followerIgnoresStaleTerm")
                .isEmpty();
    }
}
