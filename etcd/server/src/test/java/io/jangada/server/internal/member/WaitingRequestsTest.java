// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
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
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member whose two peers never start, so that its requests wait for a leader. In virtual time. */
@Tag("slow")
class WaitingRequestsTest {
    private static final int WAITING_MAX = 65_536;
    private static final InternalRaftRequest PUT = InternalRaftRequest.newBuilder()
            .setPut(PutRequest.getDefaultInstance()).build();

    private final VirtualMember virtual = new VirtualMember();
    private final Map<EtcdError, Integer> errors = new EnumMap<>(EtcdError.class);
    private final LocalMember member;

    WaitingRequestsTest() throws Exception {
        MvccStore store = MvccStore.open(new MemoryBackend());
        member = virtual.startAmong(List.of(1L, 2L, 3L), store,
                new Applier(store, List.of(), new ApplyObserver() {}));
    }

    @Test
    void writeBeyondTheLimitIsRefusedUntilOthersEnd() {
        assertLimited(EtcdError.NEVER_PROPOSED,
                () -> member.propose(Caller.ANONYMOUS, PUT, new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long revision) {
                        succeeded();
                    }

                    @Override
                    public void failed(EtcdError error) {
                        count(error);
                    }
                }));
    }

    @Test
    void readBeyondTheLimitIsRefusedUntilOthersEnd() {
        assertLimited(EtcdError.TIMEOUT,
                () -> member.readIndex(WaitingRequestsTest::succeeded, this::count));
    }

    private void assertLimited(EtcdError timeout, Runnable request) {
        for (int i = 0; i < WAITING_MAX + 1; i++) {
            request.run();
        }
        assertThat(errorsWithin(Duration.ofSeconds(1)))
                .isEqualTo(Map.of(EtcdError.TOO_MANY_REQUESTS, 1));
        assertThat(errorsWithin(Duration.ofSeconds(10))).isEqualTo(Map.of(timeout, WAITING_MAX));

        request.run();

        assertThat(errorsWithin(Duration.ofSeconds(10))).isEqualTo(Map.of(timeout, 1));
    }

    private Map<EtcdError, Integer> errorsWithin(Duration span) {
        virtual.loops().runFor(span);
        Map<EtcdError, Integer> counted = Map.copyOf(errors);
        errors.clear();
        return counted;
    }

    private void count(EtcdError error) {
        errors.merge(error, 1, Integer::sum);
    }

    private static void succeeded() {
        throw new AssertionError("a request has succeeded without a leader");
    }
}
