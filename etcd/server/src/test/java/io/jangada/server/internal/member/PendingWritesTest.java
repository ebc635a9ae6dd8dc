// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.server.VirtualMember;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.sizes.Sizes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A member whose backstop has room for two puts, which ask for no turn. In virtual time. */
class PendingWritesTest {
    private static final InternalRaftRequest PUT = InternalRaftRequest.newBuilder()
            .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key"))
                    .setValue(ByteString.copyFrom(new byte[1_000])))
            .build();
    private static final InternalRaftRequest ALARM = InternalRaftRequest.newBuilder()
            .setAlarm(AlarmRequest.getDefaultInstance()).build();
    private static final Sizes SIZES = new Sizes(1 << 20, 32 * 400, 1);
    private static final String DONE = "done";
    private static final String REFUSED = EtcdError.TOO_MANY_REQUESTS.name();
    private static final String LATE = EtcdError.NEVER_PROPOSED.name();

    private final VirtualMember virtual = new VirtualMember();
    private final List<String> answers = new ArrayList<>();

    @Test
    void writesBeyondTheLimitAreRefusedUntilOthersEnd() throws Exception {
        LocalMember member = startAmong(List.of(1L));
        virtual.loops().runFor(Duration.ofSeconds(3));

        for (int round = 0; round < 2; round++) {
            answers.clear();
            propose(member, PUT, PUT, PUT, ALARM);
            virtual.loops().runFor(Duration.ofSeconds(1));
            assertThat(answers).containsExactly(REFUSED, DONE, DONE, DONE);
        }
    }

    @Test
    void writesThatWaitForALeaderCount() throws Exception {
        LocalMember member = startAmong(List.of(1L, 2L, 3L));

        for (int round = 0; round < 2; round++) {
            answers.clear();
            propose(member, PUT, PUT);
            virtual.loops().runFor(Duration.ofSeconds(3));
            propose(member, PUT);
            virtual.loops().runFor(Duration.ofSeconds(20));
            assertThat(answers).containsExactly(REFUSED, LATE, LATE);
        }
    }

    private LocalMember startAmong(List<Long> members) throws Exception {
        MvccStore store = MvccStore.open(new MemoryBackend());
        LocalMember usual = virtual.startAmong(members, store,
                new Applier(store, List.of(), new ApplyObserver() {}));
        return new LocalMember(
                ServerConfig.builder("m", Path.of("/unused")).maxRequestBytes(1_200).build(), 1, 1,
                store, usual.node(), usual.loop(),
                virtual.loops().clock(), usual.readers(), usual.readers(), SIZES);
    }

    private void propose(LocalMember member, InternalRaftRequest... requests) {
        for (InternalRaftRequest request : requests) {
            member.propose(Caller.ANONYMOUS, request, new LocalMember.Answer() {
                @Override
                public void done(MessageLite response, long revision) {
                    answers.add(DONE);
                }

                @Override
                public void failed(EtcdError error) {
                    answers.add(error.name());
                }
            });
        }
    }
}
