// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.membership.Member;
import io.jangada.raft.model.Bytes;
import io.jangada.server.cluster.ClusterChange;
import io.jangada.server.cluster.PeerUrls;
import io.jangada.server.error.EtcdError;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Tests the encoding of questions to the leader and of its answers. */
class LeaderQuestionTest {
    private static final PeerUrls URLS = PeerUrls
            .parse(List.of("http://a:1", "http://[fe80::1%25eth0]:2"));

    @Test
    void questionsSurviveTheirEncoding() {
        for (LeaderQuestion question : List.of(new LeaderQuestion.Renew(-7),
                new LeaderQuestion.Remaining(7),
                new LeaderQuestion.Change(new ClusterChange.Remove(1)),
                new LeaderQuestion.Change(new ClusterChange.Promote(-1)),
                new LeaderQuestion.Change(new ClusterChange.Add(2, URLS, true)),
                new LeaderQuestion.Change(new ClusterChange.Add(2, URLS, false)),
                new LeaderQuestion.Change(new ClusterChange.Update(3, URLS)))) {
            assertThat(LeaderQuestion.decode(question.encode())).contains(question);
        }
    }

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
        PeerUrls urls = PeerUrls.parse(List.of("http://a:1"));
        Map<String, LeaderQuestion> released = Map.of(
                "01fffffffffffffff9", new LeaderQuestion.Renew(-7),
                "020000000000000007", new LeaderQuestion.Remaining(7),
                "030000000000000001", new LeaderQuestion.Change(new ClusterChange.Remove(1)),
                "04ffffffffffffffff", new LeaderQuestion.Change(new ClusterChange.Promote(-1)),
                "050802120e0a0a687474703a2f2f613a311001",
                new LeaderQuestion.Change(new ClusterChange.Add(2, urls, true)),
                "060803120c0a0a687474703a2f2f613a31",
                new LeaderQuestion.Change(new ClusterChange.Update(3, urls)));
        released.forEach((hex, question) -> assertThat(question.encode().toByteArray())
                .asHexString().isEqualToIgnoringCase(hex));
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
        for (byte[] other : new byte[][]{{}, {1}, {67}, {99}, {5}, {5, -1}}) {
            assertThat(LeaderQuestion.decode(Bytes.wrap(other))).isEmpty();
        }
        for (byte[] other : new byte[][]{{}, {3}, {99}, {5, -1}, {4, 'x'}}) {
            assertThat(LeaderAnswer.decode(Bytes.wrap(other)))
                    .isEqualTo(new LeaderAnswer.Failed(EtcdError.TIMEOUT));
        }
    }
}
