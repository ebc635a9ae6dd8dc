// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.PutRequest;
import io.jangada.mvcc.MvccStore;
import io.jangada.mvcc.backend.MemoryBackend;
import io.jangada.server.VirtualMember;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.call.Caller;
import io.jangada.server.internal.error.EtcdError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which errors requests get without a leader, and after what time, as in etcd. In virtual time. */
class NoLeaderTest {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(7);
    private static final Duration TICK = Duration.ofMillis(100);

    private final VirtualMember virtual = new VirtualMember();
    private final List<EtcdError> answers = new ArrayList<>();

    private LocalMember start() throws Exception {
        MvccStore store = MvccStore.open(new MemoryBackend());
        return virtual.startAmong(List.of(1L, 2L, 3L), store,
                new Applier(store, List.of(), new ApplyObserver() {}));
    }

    @Test
    void writeFailsAfterTheRequestTimeout() throws Exception {
        start().propose(Caller.ANONYMOUS,
                InternalRaftRequest.newBuilder().setPut(PutRequest.getDefaultInstance()).build(),
                new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long revision) {
                        throw new AssertionError("done without a leader");
                    }

                    @Override
                    public void failed(EtcdError error) {
                        answers.add(error);
                    }
                });
        assertEnds(EtcdError.NEVER_PROPOSED, Status.Code.DEADLINE_EXCEEDED);
    }

    @Test
    void readFailsAfterTheRequestTimeout() throws Exception {
        start().readIndex(() -> {
            throw new AssertionError("read without a leader");
        }, answers::add);
        assertEnds(EtcdError.TIMEOUT, Status.Code.UNAVAILABLE);
    }

    private void assertEnds(EtcdError error, Status.Code code) {
        virtual.loops().runFor(REQUEST_TIMEOUT.minus(TICK.multipliedBy(2)));
        assertThat(answers).isEmpty();
        virtual.loops().runFor(TICK.multipliedBy(4));
        assertThat(answers).containsExactly(error);
        assertThat(error.status().getCode()).isEqualTo(code);
    }
}
