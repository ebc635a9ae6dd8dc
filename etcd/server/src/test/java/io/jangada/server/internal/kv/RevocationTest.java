// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.kv;

import static io.jangada.server.internal.apply.AppliedLog.count;
import static io.jangada.server.internal.apply.AppliedLog.grant;
import static io.jangada.server.internal.apply.AppliedLog.publish;
import static io.jangada.server.internal.apply.AppliedLog.put;
import static io.jangada.server.internal.apply.AppliedLog.revoke;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.jangada.api.etcd.AlarmRequest;
import io.jangada.api.etcd.AlarmType;
import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.mvcc.ReadView;
import io.jangada.server.internal.apply.Applier;
import io.jangada.server.internal.apply.ApplyObserver;
import io.jangada.server.internal.call.RequestContext;
import io.jangada.server.internal.error.EtcdError;
import io.jangada.server.internal.lease.LeaseKeeper;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.turns.OneVoter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a revocation, by a client or by the leader, ends one lease and never the next one with its ID. */
class RevocationTest {
    private static final long LEASE = 7;

    private final List<String> answers = new ArrayList<>();
    private OneVoter one = new OneVoter(Applier.VERSION, new ApplyObserver() {});

    RevocationTest() throws Exception {}

    @Test
    void leaseThatIsGrantedInTheSameBatchStays() {
        one.apply(grant(LEASE, 60));
        begin();
        grantAgain();
        assertThat(answers).containsExactly("done");
        assertNextLeaseIsWhole();
    }

    @Test
    void longRevocationContinuesUntilTheLeaseIsGone() {
        grantForParts(5);
        begin();
        one.settle();
        assertThat(answers).containsExactly("done");
        assertThat(count(one.store)).isZero();
        assertThat(one.read(ReadView::leases)).isEmpty();
    }

    @Test
    void laterPartSparesTheNextLease() {
        grantForParts(2);
        begin();
        one.propose(revoke(LEASE));
        grantAgain();
        assertThat(answers).containsExactly("done");
        assertNextLeaseIsWhole();
    }

    @Test
    void failedLaterPartIsNoRefusal() {
        grantForParts(2);
        begin();
        one.propose(InternalRaftRequest.newBuilder().setAlarm(AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.ACTIVATE).setAlarm(AlarmType.CORRUPT)));
        one.settle();
        assertThat(count(one.store)).isOne();
        assertThat(answers).containsExactly("TIMEOUT");
    }

    @Test
    void expirySparesTheNextLease() {
        one.apply(grant(LEASE, 60));
        LeaseKeeper keeper = new LeaseKeeper(one.virtual.loop(), one.virtual.loops().clock(),
                Duration.ZERO);
        keeper.start(one.member);
        one.settle();
        keeper.advance(Duration.ofMinutes(5));
        // The client's entries are in the log before the leader's, and not applied when the leader decides.
        one.virtual.loop().schedule(() -> {
            one.propose(revoke(LEASE));
            one.propose(grant(LEASE, 60));
            one.propose(put("k", 1, LEASE));
            keeper.start(one.member);
        }, 1);
        long before = one.member.status().applied();
        one.virtual.loops().runFor(Duration.ofMillis(100));
        assertThat(one.member.status().applied()).as("with the leader's entry")
                .isEqualTo(before + 4);
        assertNextLeaseIsWhole();
    }

    @ParameterizedTest
    @CsvSource({"1, 1000, true", "1, 1000, false", "2, 1000, true", "2, 1000, false"})
    void largeLeaseEndsInEntriesThatFitBeforeVersionThree(int version, long entryBytesMax,
            boolean expires) throws Exception {
        grantTooLarge(version, entryBytesMax);
        long before = one.store.revision();
        if (expires) {
            new LeaseKeeper(one.virtual.loop(), one.virtual.loops().clock(), Duration.ZERO)
                    .start(one.member);
        } else {
            begin();
        }
        one.virtual.loops().runFor(Duration.ofSeconds(20));

        assertThat(answers).isEqualTo(expires ? List.of() : List.of("done"));
        assertThat(one.read(ReadView::leases)).isEmpty();
        assertThat(count(one.store)).isZero();
        assertThat(one.store.revision()).as("one revision for each key").isEqualTo(before + 3);
    }

    @Test
    void keyThatLeavesTheLeaseDuringSuchARevocationStays() throws Exception {
        grantTooLarge(2, 1_000);
        one.propose(put("k1", 1, 0));
        begin();
        one.settle();
        assertThat(answers).containsExactly("done");
        assertThat(count(one.store)).isOne();
    }

    private void grantTooLarge(int version, long entryBytesMax) throws Exception {
        one = new OneVoter(version, new ApplyObserver() {});
        one.apply(publish(1, entryBytesMax));
        one.apply(grant(LEASE, 1));
        List.of("k1", "k2", "k3").forEach(key -> one.apply(put(key, 200, LEASE)));
    }

    /** Each entry then deletes one key. */
    private void grantForParts(int keys) {
        one.apply(publish(1, 1));
        one.apply(grant(LEASE, 60));
        for (int i = 0; i < keys; i++) {
            one.apply(put("k" + i, 1, LEASE));
        }
    }

    private void grantAgain() {
        one.propose(grant(LEASE, 60));
        one.propose(put("k", 1, LEASE));
        one.settle();
    }

    private void assertNextLeaseIsWhole() {
        List<ByteString> keys = one.read(view -> view.leaseKeys(LEASE));
        assertThat(keys).containsExactly(ByteString.copyFromUtf8("k"));
    }

    private void begin() {
        Revocation.begin(one.member, RequestContext.NONE, revoke(LEASE).getLeaseRevoke(),
                new LocalMember.Answer() {
                    @Override
                    public void done(MessageLite response, long revision) {
                        answers.add("done");
                    }

                    @Override
                    public void failed(EtcdError error) {
                        answers.add(error.name());
                    }
                });
    }
}
