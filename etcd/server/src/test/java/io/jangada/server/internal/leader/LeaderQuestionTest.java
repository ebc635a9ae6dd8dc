// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.membership.Member;
import io.jangada.api.membership.RaftAttributes;
import io.jangada.raft.model.Bytes;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.protocol.ServerQuestion;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Tests the encoding of questions to the leader and of its answers. */
class LeaderQuestionTest {
    @Test
    void answersSurviveTheirEncoding() {
        for (LeaderAnswer answer : List.of(new LeaderAnswer.Again(),
                new LeaderAnswer.Time(OptionalLong.empty()),
                new LeaderAnswer.Time(OptionalLong.of(9)),
                new LeaderAnswer.Changed(List.of()),
                new LeaderAnswer.Changed(List.of(Member.newBuilder().setID(1).build(),
                        Member.newBuilder().setID(2).build())))) {
            assertThat(LeaderAnswer.decode(answer.encode())).isEqualTo(answer);
        }
        for (EtcdError error : EtcdError.values()) {
            LeaderAnswer answer = new LeaderAnswer.Failed(error);
            assertThat(LeaderAnswer.decode(answer.encode())).isEqualTo(answer);
        }
    }

    /** The jar of release 0.2.0 has encoded these bytes. */
    @Test
    void questionsHaveTheBytesOfTheirRelease() {
        Map<String, ServerQuestion> released = Map.of(
                "01fffffffffffffff9", new ServerQuestion.RenewLease(-7),
                "020000000000000007", new ServerQuestion.LeaseTimeLeft(7),
                "030000000000000001", new ServerQuestion.RemoveMember(1),
                "04ffffffffffffffff", new ServerQuestion.PromoteMember(-1),
                "050802120e0a0a687474703a2f2f613a311001",
                new ServerQuestion.AddMember(member(2, true)),
                "060803120c0a0a687474703a2f2f613a31",
                new ServerQuestion.UpdateMember(member(3, false)));

        released.forEach((hex, question) -> {
            assertThat(question.encode().toByteArray()).asHexString().isEqualToIgnoringCase(hex);
            assertThat(ServerQuestion.decode(question.encode())).contains(question);
        });
    }

    private static Member member(long id, boolean isLearner) {
        return Member.newBuilder().setID(id).setRaftAttributes(
                RaftAttributes.newBuilder().addPeerUrls("http://a:1").setIsLearner(isLearner))
                .build();
    }

    /** The jar of release 0.2.0 has encoded these bytes. */
    @Test
    void answersHaveTheBytesOfTheirRelease() {
        Map<String, LeaderAnswer> released = Map.of(
                "01", new LeaderAnswer.Again(),
                "02", new LeaderAnswer.Time(OptionalLong.empty()),
                "030000000000000009", new LeaderAnswer.Time(OptionalLong.of(9)),
                "04657463647365727665723a206e6f206c6561646572",
                new LeaderAnswer.Failed(EtcdError.NO_LEADER),
                "05020801020802",
                new LeaderAnswer.Changed(List.of(Member.newBuilder().setID(1).build(),
                        Member.newBuilder().setID(2).build())));
        released.forEach((hex, answer) -> assertThat(answer.encode().toByteArray())
                .asHexString().isEqualToIgnoringCase(hex));
    }

    @Test
    void unknownQuestionIsIgnoredAndUnknownAnswerIsATimeout() {
        for (byte[] other : new byte[][]{{}, {1}, {99}, {5, -1}}) {
            assertThat(ServerQuestion.decode(Bytes.wrap(other))).isEmpty();
        }
        for (byte[] other : new byte[][]{{}, {3}, {99}, {5, -1}, {4, 'x'}}) {
            assertThat(LeaderAnswer.decode(Bytes.wrap(other)))
                    .isEqualTo(new LeaderAnswer.Failed(EtcdError.TIMEOUT));
        }
    }
}
