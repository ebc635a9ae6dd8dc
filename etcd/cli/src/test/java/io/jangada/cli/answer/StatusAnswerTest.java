// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.answer;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.ResponseHeader;
import io.jangada.api.etcd.StatusResponse;
import io.jangada.cli.print.Format;
import io.jangada.cli.print.Printer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the output of a member's status. The expected text is that of etcdctl 3.7.1. */
class StatusAnswerTest {
    private static final StatusResponse STATUS = StatusResponse.newBuilder()
            .setHeader(ResponseHeader.newBuilder().setMemberId(0x35789f41c2e499eeL)
                    .setRaftTerm(2))
            .setVersion("3.7.1").setStorageVersion("3.7.0").setDbSize(24_576)
            .setDbSizeInUse(20_480).setDbSizeQuota(2_147_483_648L)
            .setLeader(0x35789f41c2e499eeL).setRaftTerm(2).setRaftIndex(234)
            .setRaftAppliedIndex(234).build();

    private static String printed(String format, StatusAnswer answer) {
        var out = new ByteArrayOutputStream();
        new Printer(Format.named(format), false,
                new PrintStream(out, true, StandardCharsets.UTF_8)).print(answer);
        return out.toString(StandardCharsets.UTF_8).replace(System.lineSeparator(), "\n");
    }

    @Test
    void tableHasSixteenColumns() {
        var answer = new StatusAnswer(List.of(new StatusAnswer.Of("127.0.0.1:36105", STATUS)));
        assertThat(printed("simple", answer)).isEqualTo("127.0.0.1:36105, 35789f41c2e499ee, 3.7.1,"
                + " 3.7.0, 25 kB, 20 kB, 17%, 2.1 GB, true, false, 2, 234, 234, , , false\n");
        assertThat(printed("table", answer).lines().skip(1).findFirst()).contains(
                "│    ENDPOINT     │        ID        │ VERSION │ STORAGE VERSION │ DB SIZE │ IN USE "
                        + "│ PERCENTAGE NOT IN USE │ QUOTA  │ IS LEADER │ IS LEARNER │ RAFT TERM "
                        + "│ RAFT INDEX │ RAFT APPLIED INDEX │ ERRORS │ DOWNGRADE TARGET VERSION "
                        + "│ DOWNGRADE ENABLED │");
    }

    @Test
    void missingAnswerIsPrintedAsNull() {
        assertThat(printed("json", new StatusAnswer(List.of()))).isEqualTo("null\n");
    }
}
