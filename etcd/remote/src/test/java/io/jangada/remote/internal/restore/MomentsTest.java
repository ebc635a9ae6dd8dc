// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.remote.internal.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.remote.internal.output.CommandFailure;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MomentsTest {
    private final Moments moments = new Moments(
            Clock.fixed(Instant.parse("2026-10-26T10:00:00Z"), ZoneId.of("Europe/Berlin")));

    @ParameterizedTest
    @CsvSource(textBlock = """
            10m,                           2026-10-26T09:50:00Z,     true
            -1h30m,                        2026-10-26T08:30:00Z,     true
            10 minutes ago,                2026-10-26T09:50:00Z,     true
            2d12h,                         2026-10-23T22:00:00Z,     true
            9:05,                          2026-10-26T08:05:00Z,     false
            Yesterday 01:00,               2026-10-24T23:00:00Z,     false
            2026-07-01 14:05:30,           2026-07-01T12:05:30Z,     false
            2026-07-01 14:05 UTC,          2026-07-01T14:05:00Z,     false
            2026-10-25T02:30:00.250+02:00, 2026-10-25T00:30:00.250Z, false
            """)
    void readsATimeAndItsOwnText(String typed, Instant time, boolean isRelative) {
        assertThat(moments.parse(typed))
                .isEqualTo(new Moment.AtTime(time.toEpochMilli(), isRelative));
        assertThat(moments.parse(moments.text(time.toEpochMilli())))
                .isEqualTo(new Moment.AtTime(time.toEpochMilli(), false));
    }

    @Test
    void plainNumberIsARevision() {
        assertThat(moments.parse(" 10 ")).isEqualTo(new Moment.AtRevision(10));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            2026-10-25 02:30,     Choose 2026-10-25T02:30:00.000+02:00 or 2026-10-25T02:30:00.000+01:00
            2026-03-29 02:30,     does not exist in Europe/Berlin
            2026-10-20,           is a whole day
            2026-02-30 10:00,     is not a valid date
            25:00,                is not a valid date
            10M,                  Examples
            0,                    Examples
            -5,                   Examples
            '',                   Examples
            01/02/2026 10:00,     Examples
            99999999999999999999, Examples
            """)
    void refusesWithTheChoices(String typed, String reason) {
        assertThatThrownBy(() -> moments.parse(typed)).isInstanceOf(CommandFailure.class)
                .hasMessageContainingAll('"' + typed + '"', reason);
    }
}
