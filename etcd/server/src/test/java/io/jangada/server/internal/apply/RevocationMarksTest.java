// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.apply;

import static io.jangada.server.internal.apply.AppliedLog.grant;
import static io.jangada.server.internal.apply.AppliedLog.publish;
import static io.jangada.server.internal.apply.AppliedLog.revoke;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.mvcc.ApplyBatch;
import io.jangada.mvcc.Lease;
import io.jangada.mvcc.ReadView;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests that the mark of a partly revoked lease changes no hash, and never fits another lease. */
class RevocationMarksTest {
    private static final long LEASE = -7;

    private final AppliedLog log = new AppliedLog(Applier.VERSION);

    RevocationMarksTest() {
        log.accept(grant(LEASE, 60));
        log.fill(2, 1, LEASE);
        log.accept(publish(1, 1));
        log.accept(revoke(LEASE));
    }

    @Test
    void markLastsUntilTheLastPart() {
        assertThat(RevocationMarks.leases(log.store())).containsExactly(LEASE);
        log.accept(revoke(LEASE));
        try (ReadView view = log.store().view()) {
            assertThat(view.metaByPrefix(ByteString.copyFromUtf8("revoking/"))).isEmpty();
        }
    }

    @Test
    void memberWithoutTheMarkHasTheSameHash() {
        try (ReadView marked = log.store().view()) {
            write(batch -> RevocationMarks.remove(batch, LEASE));
            try (ReadView unmarked = log.store().view()) {
                assertThat(unmarked.stateHash()).isEqualTo(marked.stateHash());
            }
        }
    }

    @Test
    void leftoverMarkSparesALaterGrant() {
        finishAsAnOlderRelease();
        log.accept(grant(LEASE, 60));
        assertThat(RevocationMarks.leases(log.store())).isEmpty();
    }

    @Test
    void leftoverMarkSparesALeaseThatAStandbyHasCopied() {
        finishAsAnOlderRelease();
        write(batch -> {
            batch.putMeta(StoredStandby.NAME,
                    StoredStandby.of(log.store()).toBuilder().setAttempt(1).build().toByteString());
            batch.importLease(new Lease(LEASE, 60));
        });
        assertThat(RevocationMarks.leases(log.store())).isEmpty();
    }

    private void finishAsAnOlderRelease() {
        write(batch -> {
            var txn = batch.begin();
            txn.revokeLease(LEASE);
            txn.commit();
        });
    }

    private void write(Consumer<ApplyBatch> changes) {
        ApplyBatch batch = log.store().beginBatch();
        changes.accept(batch);
        batch.commit();
    }
}
