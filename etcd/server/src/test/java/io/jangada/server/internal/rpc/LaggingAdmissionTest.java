// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.etcd.DeleteRangeResponse;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.KeyRange;
import io.jangada.mvcc.RangeOptions.Content;
import io.jangada.mvcc.WriteTxn;
import io.jangada.server.StreamClient;
import io.jangada.server.internal.apply.AppliedLog;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.auth.AccessControl;
import io.jangada.server.internal.auth.AuthStore;
import io.jangada.server.internal.auth.SimpleTokens;
import io.jangada.server.internal.kv.LongRanges;
import io.jangada.server.internal.kv.Quota;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.turns.OneVoter;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A deletion is too large for the keys that its member knows when it arrives. In virtual time. */
class LaggingAdmissionTest {
    @Tag("slow")
    @Test
    void deletionIsAdmittedIfItFitsOnceTheMemberHasCaughtUp() throws Exception {
        OneVoter one = new OneVoter(Applier.VERSION, new ApplyObserver() {});
        one.apply(AppliedLog.publish(1, 1_000));
        one.apply(AppliedLog.put("k1", 1, 0));
        one.apply(AppliedLog.put("k2", 1, 0));
        StreamClient<DeleteRangeResponse> client = new StreamClient<>();

        readingAtOnce(one).deleteRange(client.context(), AppliedLog.deletion().getDeleteRange(),
                client);
        ApplyBatch missed = one.store.beginBatch();
        WriteTxn txn = missed.begin();
        txn.deleteRange(new KeyRange(ByteString.copyFromUtf8("k1"), ByteString.EMPTY), Content.KEYS,
                _ -> {});
        txn.commit();
        missed.commit();
        one.settle();

        assertThat(client.told()).extracting(DeleteRangeResponse::getDeleted).containsExactly(1L);
    }

    private static KvService readingAtOnce(OneVoter one) {
        LocalMember member = new LocalMember(one.member.config(), 1, 1, one.store,
                one.member.node(),
                one.member.loop(), one.virtual.loops().clock(), Runnable::run, Runnable::run);
        return new KvService(member, new Quota(member),
                new LongRanges(),
                new AccessControl(new AuthStore(), one.store,
                        new SimpleTokens(Duration.ofMinutes(1), () -> 0, () -> 0,
                                new SplittableRandom(1)),
                        member::readIndex),
                List.of());
    }
}
