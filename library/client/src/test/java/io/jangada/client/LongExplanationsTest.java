// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.client.internal.Failure;
import io.jangada.client.internal.Outcome;
import io.jangada.raftnode.GroupProblem;
import io.jangada.raftnode.status.internal.MemberDetails.Problem;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import org.junit.jupiter.api.Test;

/** An explanation keeps the advice at its end, but an application cannot make it arbitrarily long. */
class LongExplanationsTest {

    @Test
    void aFailureCarriesTheLongestProblemWhole() {
        String advice = "x".repeat(Problem.CHARS_MAX - 1) + "!";
        FieldWriter out = new FieldWriter();

        new Outcome.Failed(Failure.RESULT_LOST,
                "the group was recovered, but does not serve requests: "
                        + new Problem(GroupProblem.FAILED, advice).explanation())
                .write(out);

        assertThat(Outcome.read(new FieldReader(out.toBytes()))).isInstanceOfSatisfying(
                Outcome.Failed.class,
                failed -> assertThat(failed.explanation()).endsWith(advice));
    }

    @Test
    void aHugeMessageOfTheApplicationIsCut() {
        String huge = "x".repeat(1 << 20);

        assertThat(new Problem(GroupProblem.FAILED, huge).explanation()).hasSize(2_000);
        assertThat(new Outcome.Failed(Failure.INVALID, huge).explanation()).hasSize(2_500);
    }
}
