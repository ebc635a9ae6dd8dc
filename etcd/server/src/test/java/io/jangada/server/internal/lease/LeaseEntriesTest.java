// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lease;

import static io.jangada.server.internal.apply.AppliedLog.bytes;
import static io.jangada.server.internal.apply.AppliedLog.revoke;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.InternalRaftRequest;
import io.jangada.api.etcd.RequestHeader;
import io.jangada.server.internal.call.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a member never overlooks an unapplied entry about a lease. */
class LeaseEntriesTest {
    private final LeaseEntries entries = new LeaseEntries();

    LeaseEntriesTest() {
        entries.missedTo(5);
    }

    private void assertRevokesUpTo(long lease, long index) {
        assertThat(entries.mayRevoke(lease, index - 1)).isTrue();
        assertThat(entries.mayRevoke(lease, index)).isFalse();
    }

    @Test
    void entriesFromBeforeTheStartMayRevokeAnyLease() {
        assertRevokesUpTo(7, 5);
    }

    @Test
    void stepOfAStandbyMayRevokeAnyLease() {
        InternalRaftRequest.Builder step = InternalRaftRequest.newBuilder()
                .setHeader(Caller.MEMBER.header());
        step.getStandbyBuilder().setSource(1);
        entries.appended(1, 6, bytes(step));
        assertRevokesUpTo(7, 6);
    }

    /** The entries of etcd begin with an ID. */
    @Test
    void truncationKeepsAnEarlierRevocation() {
        entries.appended(1, 6, bytes(revoke(7).setID(1)));
        entries.appended(1, 9, bytes(revoke(7).setID(2)));
        entries.truncatedTo(6);
        assertRevokesUpTo(7, 6);
    }

    @Test
    void entriesBeyondTheLimitMayRevokeAnyLease() {
        long last = 6 + LeaseEntries.LEASES_MAX;
        LongStream.rangeClosed(6, last)
                .forEach(index -> entries.appended(1, index, bytes(revoke(index))));
        assertRevokesUpTo(1, last);
    }

    @ParameterizedTest
    @CsvSource({"2, 2, 6, true", "2, 2, 5, false", "2, 3, 6, false", "3, 3, 6, false"})
    void ownEntryCountsOnlyIfItCommitsInItsTerm(long entryTerm, long commitTerm, long commit,
            boolean counts) {
        CompletableFuture<Boolean> committed = new CompletableFuture<>();
        entries.appended(entryTerm, 6, entries.awaitCommit(
                revoke(7).setHeader(RequestHeader.newBuilder().setTerm(2)),
                () -> committed.complete(true)));
        entries.committedTo(commitTerm, commit);
        assertThat(committed.isDone()).isEqualTo(counts);
    }
}
