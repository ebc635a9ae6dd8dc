// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.identity;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.BackupSource;
import io.jangada.server.internal.cluster.Origin;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Each case changes one fact of a restart, so that only one guard can refuse it. */
class IdentitiesTest {
    private final BackupSource.Builder then = source();
    private final BackupSource.Builder now = source();

    /** etcd's start time moves with its machine's clock, so it can show a new run without an election. */
    @Test
    void termMayStayButNotFall() {
        assertThat(doubt()).isEmpty();
        now.setTerm(4);
        assertThat(doubt()).contains(Doubt.OTHER_LOG);
    }

    @Test
    void refusesOneMemberThatWasForcedOutOfSeveral() {
        then.addMembers(2);
        assertThat(doubt()).contains(Doubt.OTHER_MEMBERS);
    }

    @Test
    void needsOneCommonEndpoint() {
        now.setEndpoints(0, 2);
        assertThat(doubt()).contains(Doubt.OTHER_ENDPOINTS);
        then.addEndpoints(2);
        assertThat(doubt()).isEmpty();
    }

    @Test
    void refusesAnotherOriginAtAnyEndpoint() {
        then.setOrigin(ByteString.EMPTY);
        now.setOrigin(forced(1)).setEndpoints(0, 2);
        assertThat(doubt()).contains(Doubt.OTHER_ORIGIN);
        then.setOrigin(forced(2)).addEndpoints(2);
        assertThat(doubt()).contains(Doubt.OTHER_ORIGIN);
        then.setOrigin(forced(1));
        assertThat(doubt()).isEmpty();
    }

    /** A member that was once restored is upgraded from 0.5.0, which tells no origin. */
    @Test
    void originThatOnlyOneSideTellsLeavesTheDecisionToTheLog() {
        now.setOrigin(forced(1));
        assertThat(doubt()).isEmpty();
        now.setTerm(1);
        assertThat(doubt()).contains(Doubt.OTHER_LOG);
    }

    @Test
    void undecidedOriginOfASingleMemberCountsAsPlain() {
        then.setOrigin(ByteString.copyFrom(Origin.UNDECIDED.encode().asByteBuffer()));
        now.setOrigin(ByteString.EMPTY);
        assertThat(doubt()).isEmpty();
        now.setOrigin(forced(1));
        assertThat(doubt()).contains(Doubt.OTHER_ORIGIN);
    }

    @Test
    void refusesAnOriginOfAnUnknownFormat() {
        then.setOrigin(ByteString.EMPTY);
        now.setOrigin(ByteString.copyFromUtf8("unknown"));
        assertThat(doubt()).contains(Doubt.OTHER_ORIGIN);
    }

    @Test
    void refusesALowerIndex() {
        now.setIndexMax(199);
        assertThat(doubt()).contains(Doubt.OTHER_LOG);
    }

    @Test
    void etcdNeedsAnEntryForEachNewRevision() {
        now.setRevision(1_100).setIndexMax(1_199);
        assertThat(doubt()).contains(Doubt.OTHER_LOG);
        now.setIndexMax(1_200);
        assertThat(doubt()).isEmpty();
    }

    @Test
    void jangadaMayApplySeveralRevisionsInOneEntry() {
        then.setOrigin(ByteString.EMPTY);
        now.setOrigin(ByteString.EMPTY).setRevision(1_100).setIndexMax(201);
        assertThat(doubt()).isEmpty();
    }

    private Optional<Doubt> doubt() {
        return Identities.doubt(then.build(), now.build());
    }

    private static ByteString forced(long random) {
        return ByteString.copyFrom(Origin.PLAIN.forced(random).encode().asByteBuffer());
    }

    private static BackupSource.Builder source() {
        return BackupSource.newBuilder().addMembers(1).addEndpoints(1).setTerm(5).setRevision(100)
                .setIndexMin(200).setIndexMax(200);
    }
}
