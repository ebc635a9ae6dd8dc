// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import io.jangada.api.internal.SourceMembers;
import io.jangada.api.internal.StandbyRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StandbyFactsTest {
    @ParameterizedTest
    @CsvSource({"0, 0", "59, 0", "60, 1", "-59, 0", "-60, 1"})
    void standbyWarnsAMinuteFromTheLastReport(long ageSeconds, int level) {
        StandbyRecord.Builder record = StandbyRecord.newBuilder().setSource(7);
        record.getSourceMembersBuilder()
                .setCurrentAtMillis(Observed.NOW.minusSeconds(ageSeconds).toEpochMilli());

        assertThat(judge(record).gauges()).containsEntry("standby", level);
    }

    @Test
    void onlyAStandbyNeedsAReport() {
        assertThat(judge(StandbyRecord.newBuilder()).findings()).isEmpty();
        assertThat(judge(StandbyRecord.newBuilder().setSource(7)).gauges()).containsEntry("standby",
                1);
    }

    @Test
    void memberThatDoesNotKnowTheTimeStoresTheSameBytes() throws Exception {
        SourceMembers sent = SourceMembers.newBuilder().addEndpoints("a:2379").addRuns(5)
                .setCurrentAtMillis(9).build();
        var earlier = FileDescriptorProto.newBuilder().setSyntax("proto3")
                .addMessageType(SourceMembers.getDescriptor().toProto().toBuilder().removeField(2))
                .build();
        var type = FileDescriptor.buildFrom(earlier, new FileDescriptor[0]).getMessageTypes()
                .get(0);

        assertThat(DynamicMessage.parseFrom(type, sent.toByteString()).toByteString())
                .isEqualTo(sent.toByteString());
    }

    private static Report judge(StandbyRecord.Builder record) {
        Observed member = new Observed();
        member.standby = new StandbyFacts(record.getSource(),
                StandbyFacts.lag(record.build(), Observed.NOW), false);
        return member.facts().judge();
    }
}
