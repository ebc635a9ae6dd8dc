// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.toolclient.output.CommandFailure;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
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
            1w,                            2026-10-19T10:00:00Z,     true
            1 week 2 days ago,             2026-10-17T10:00:00Z,     true
            Sun Oct 25 02:30:00 CEST 2026, 2026-10-25T00:30:00Z,     false
            Sun Oct 25 02:30:00 CET 2026,  2026-10-25T01:30:00Z,     false
            Wed Jul  1 14:05:30 -03 2026,  2026-07-01T17:05:30Z,     false
            Wed  1 Jul 14:05:30 UTC 2026,  2026-07-01T14:05:30Z,     false
            Wed Jul  1 02:05:30 PM UTC 2026,       2026-07-01T14:05:30Z,     false
            Wed 01 Jul 2026 12:05:30 AM UTC,       2026-07-01T00:05:30Z,     false
            'Wed, 01 Jul 2026 14:05:30 +0530',     2026-07-01T08:35:30Z,     false
            '2026-07-01T14:05:30,168943795-03:00', 2026-07-01T17:05:30.168Z, false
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

    @ParameterizedTest
    @CsvSource(textBlock = """
            GMT+3,    2026-07-01 09:00
            GMT+3,    Wed Jul  1 09:00:00 GMT 2026
            GMT+3,    Wed Jul  1 12:00:00 UTC 2026
            UTC-3:30, 2026-07-01 15:30
            <+03>-3,  2026-07-01 15:00
            '',       2026-07-01 12:00
            :Japan,   2026-07-01 21:00
            JST-9,    Wed Jul  1 21:00:00 JST 2026
            """)
    void readsTzAsDateDoes(String tz, String noonUtc) {
        assertThat(withTz(tz).parse(noonUtc)).isEqualTo(moments.parse("2026-07-01T12:00Z"));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            'CET-1CEST,M3.5.0,M10.5.0/3', 14:05
            PST,                          14:05
            GMT+0300,                     14:05
            UTC+3,                        Wed Jul  1 12:00:00 UTC 2026
            """)
    void asksForAnOffsetIfTzLeavesDoubt(String tz, String typed) {
        assertThatThrownBy(() -> withTz(tz).parse(typed)).isInstanceOf(CommandFailure.class)
                .hasMessageContaining("offset");
    }

    private Moments withTz(String tz) {
        return new Moments(moments.clock(), LocalZone.of(tz, moments.clock().getZone()),
                _ -> Optional.empty());
    }

    /** As with Tokyo's zone file mounted over /etc/localtime. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-03-01 14:05              | true
            yesterday 14:05               | true
            Sun Mar 1 14:05:30 CET 2026   | true
            Sun Mar 1 14:05:30 UTC 2026   | false
            2026-03-01 14:05+09:00        | false
            10m                           | false
            """)
    void localTimeIsRefusedIfDateMeansAnotherOffset(String typed, boolean isRefused) {
        Moments mounted = new Moments(moments.clock(), moments.localZone(),
                _ -> Optional.of(ZoneOffset.ofHours(9)));

        if (isRefused) {
            assertThatThrownBy(() -> mounted.parse(typed)).isInstanceOf(CommandFailure.class)
                    .hasMessageContainingAll("+09:00", "Europe/Berlin");
        } else {
            assertThat(mounted.parse(typed)).isEqualTo(moments.parse(typed));
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void dateConfirmsTheLocalTimesOfThisSystem() {
        Moment.AtTime read = (Moment.AtTime) Moments.local().parse("2026-07-01 14:05");
        Instant time = Instant.ofEpochMilli(read.millis());

        assertThat(time.atOffset(DateProgram.offsetAt(time).orElseThrow()).toLocalTime())
                .hasToString("14:05");
    }

    @Test
    void plainNumberIsARevision() {
        assertThat(moments.parse(" 10 ")).isEqualTo(new Moment.AtRevision(10));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            2026-10-25 02:30,     Choose 2026-10-25T02:30:00.000+02:00 or 2026-10-25T02:30:00.000+01:00
            2026-03-29 02:30,     does not exist in Europe/Berlin
            2026-10-20,           is a date without a time
            2026-02-30 10:00,     is not a valid date
            Thu Jul  1 14:05:30 UTC 2026, is not a valid date
            Wed Jul  1 14:05:30 CST 2026, Replace CST with its offset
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
