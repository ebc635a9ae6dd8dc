// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnknownFieldSet;
import com.sun.management.ThreadMXBean;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.internal.Replay;
import io.jangada.api.internal.StandbyChange;
import io.jangada.api.internal.Writes;
import io.jangada.mvcc.ReadView;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Command;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Entries whose objects would be far larger than their bytes. */
class EntryParsingTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /* A leader of 0.7.0 copies such fields from the request into the entry. */
    @Test
    void putWithManyUnknownFieldsIsAppliedLikeAPlainOne() throws IOException {
        InternalRaftRequest.Builder plain = AppliedLog.put("k", 1, 0);
        ByteString.Output put = ByteString.newOutput();
        CodedOutputStream fields = CodedOutputStream.newInstance(put);
        plain.getPut().writeTo(fields);
        for (int number = 100; number < 100_000; number++) {
            fields.writeBool(number, true);
        }
        fields.flush();
        byte[] entry = UnknownFieldSet.newBuilder()
                .addField(InternalRaftRequest.PUT_FIELD_NUMBER, UnknownFieldSet.Field.newBuilder()
                        .addLengthDelimited(put.toByteString()).build())
                .build().toByteArray();

        try (var log = new AppliedLog(Applier.VERSION);
                var other = new AppliedLog(Applier.VERSION)) {
            ApplyResult expected = other.apply(plain);
            long before = THREADS.getCurrentThreadAllocatedBytes();
            var results = log.applier().apply(List.of(new Command(1, 2, Bytes.wrap(entry))));
            assertThat(THREADS.getCurrentThreadAllocatedBytes() - before)
                    .isLessThan(4L * entry.length);
            assertThat(results).containsExactly(expected);
            assertThat(AppliedLog.count(log.store())).isOne();
        }
    }

    @Test
    void attributeOfALaterReleaseIsStored() {
        UnknownFieldSet later = UnknownFieldSet.newBuilder()
                .addField(999, UnknownFieldSet.Field.newBuilder().addVarint(7).build()).build();
        InternalRaftRequest.Builder publish = AppliedLog.publish(1, 1 << 20);
        publish.getClusterMemberAttrSetBuilder().getMemberAttributesBuilder()
                .setUnknownFields(later);
        try (var log = new AppliedLog(Applier.VERSION)) {
            log.accept(publish);
            try (ReadView view = log.store().view()) {
                assertThat(Members.all(view).getFirst().getMemberAttributes().getUnknownFields())
                        .isEqualTo(later);
            }
        }
    }

    @Test
    void smallestMemberLimitsTheElementsOfANewEntry() {
        byte[] entry = replay(50_000).build().toByteArray();
        try (var log = new AppliedLog(Applier.VERSION)) {
            log.accept(AppliedLog.publish(1, 256 << 20));
            assertThat(EntryMemory.canAllParse(entry, log.store())).isTrue();
            log.accept(AppliedLog.publish(2, 8 << 20));
            assertThat(EntryMemory.canAllParse(entry, log.store())).isFalse();
            assertThat(EntryMemory.canAllParse(replay(40_000).build().toByteArray(), log.store()))
                    .isTrue();
        }
    }

    @Test
    void observerLearnsOfManyElements() {
        List<Long> held = new ArrayList<>();
        try (var log = new AppliedLog(Applier.VERSION, new ApplyObserver() {
            @Override
            public void entryHolds(long bytes) {
                held.add(bytes);
            }
        })) {
            log.accept(replay(10_000));
            assertThat(held).containsExactly(1_920_000L);
        }
    }

    private static InternalRaftRequest.Builder replay(int revisionCount) {
        return InternalRaftRequest.newBuilder()
                .setStandby(StandbyChange.newBuilder().setReplay(Replay.newBuilder()
                        .addAllRevisions(
                                Collections.nCopies(revisionCount, Writes.getDefaultInstance()))));
    }
}
