// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.identity;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.BackupSource;
import io.jangada.server.internal.cluster.Origin;
import org.junit.jupiter.api.Test;

/** Each case changes one fact of a restart, so that only one guard can refuse it. */
class IdentityRuleTest {
    private final BackupHeader.Builder earlier = header(1, 5).addRuns(10).addRuns(11);
    private final BackupHeader.Builder later = header(2, 6).addRuns(20).addRuns(21);
    private final BackupSource.Builder then = earlier.getSourceBuilder();
    private final BackupSource.Builder now = later.getSourceBuilder();

    @Test
    void restartKeepsTheIdentity() {
        assertAccepted(Kinship.SAME_IDENTITY);
    }

    @Test
    void commonRunNeedsNoIdentity() {
        earlier.clearSource();
        later.addRuns(11);
        assertAccepted(Kinship.SAME_RUN);
    }

    @Test
    void headerOfAnEarlierReleaseProvesNothing() {
        earlier.clearSource();
        assertRefused(Doubt.NO_IDENTITY, Kinship.UNKNOWN);
        assertThat(Kinship.of(later.build(), earlier.build())).isEqualTo(Kinship.UNKNOWN);
    }

    @Test
    void refusesAnotherClusterId() {
        later.setCluster(2);
        assertRefused(Doubt.OTHER_CLUSTER, Kinship.OTHER);
    }

    @Test
    void refusesOneMemberThatWasForcedOutOfSeveral() {
        then.addMembers(2);
        assertRefused(Doubt.OTHER_MEMBERS, Kinship.OTHER);
    }

    @Test
    void needsOneCommonEndpoint() {
        now.setEndpoints(0, 2);
        assertRefused(Doubt.OTHER_ENDPOINTS, Kinship.OTHER);
        then.addEndpoints(2);
        assertAccepted(Kinship.SAME_IDENTITY);
    }

    @Test
    void refusesAnotherOrigin() {
        then.setOrigin(ByteString.EMPTY);
        now.setOrigin(forced(1));
        assertRefused(Doubt.OTHER_ORIGIN, Kinship.SAME_ADDRESS);
        then.setOrigin(forced(2));
        assertRefused(Doubt.OTHER_ORIGIN, Kinship.SAME_ADDRESS);
        then.setOrigin(forced(1));
        assertAccepted(Kinship.SAME_IDENTITY);
    }

    /** A member that was once restored is upgraded from 0.5.0, which tells no origin. */
    @Test
    void originThatOnlyOneSideTellsLeavesTheDecisionToTheLog() {
        now.setOrigin(forced(1));
        assertAccepted(Kinship.SAME_IDENTITY);
        now.setTerm(1);
        assertRefused(Doubt.OTHER_LOG, Kinship.SAME_ADDRESS);
    }

    @Test
    void undecidedOriginOfASingleMemberCountsAsPlain() {
        then.setOrigin(ByteString.copyFrom(Origin.UNDECIDED.encode().asByteBuffer()));
        assertAccepted(Kinship.SAME_IDENTITY);
        now.setOrigin(forced(1));
        assertRefused(Doubt.OTHER_ORIGIN, Kinship.SAME_ADDRESS);
    }

    @Test
    void refusesAnOriginOfAnUnknownFormat() {
        then.setOrigin(ByteString.EMPTY);
        now.setOrigin(ByteString.copyFromUtf8("unknown"));
        assertRefused(Doubt.OTHER_ORIGIN, Kinship.SAME_ADDRESS);
    }

    @Test
    void refusesALowerRevision() {
        later.setRevision(99);
        assertRefused(Doubt.BEHIND, Kinship.SAME_ADDRESS);
    }

    @Test
    void refusesARestartOfAllMembersWithoutAnElection() {
        now.setTerm(5);
        assertRefused(Doubt.OTHER_LOG, Kinship.SAME_ADDRESS);
    }

    @Test
    void memberThatHidesItsRunMayKeepItsTermButNotLowerIt() {
        later.clearRuns().addRuns(20);
        now.setTerm(5);
        assertAccepted(Kinship.SAME_IDENTITY);
        now.setTerm(4);
        assertRefused(Doubt.OTHER_LOG, Kinship.SAME_ADDRESS);
    }

    @Test
    void refusesALowerIndex() {
        now.setIndexMax(199);
        assertRefused(Doubt.OTHER_LOG, Kinship.SAME_ADDRESS);
    }

    @Test
    void etcdNeedsAnEntryForEachNewRevision() {
        now.setRevision(1_100).setIndexMax(1_199);
        assertRefused(Doubt.OTHER_LOG, Kinship.SAME_ADDRESS);
        now.setIndexMax(1_200);
        assertAccepted(Kinship.SAME_IDENTITY);
    }

    @Test
    void jangadaMayApplySeveralRevisionsInOneEntry() {
        then.setOrigin(ByteString.EMPTY);
        now.setOrigin(ByteString.EMPTY).setRevision(1_100).setIndexMax(201);
        assertAccepted(Kinship.SAME_IDENTITY);
    }

    @Test
    void recordedDivergenceOutlastsAnEqualIdentity() {
        later.setDivergedChain(1);
        assertAccepted(Kinship.SAME_ADDRESS);
    }

    private void assertAccepted(Kinship kinship) {
        assertThat(IdentityRule.doubt(earlier.build(), later.build())).isEmpty();
        assertThat(Kinship.of(earlier.build(), later.build())).isEqualTo(kinship);
    }

    private void assertRefused(Doubt doubt, Kinship kinship) {
        assertThat(IdentityRule.doubt(earlier.build(), later.build())).contains(doubt);
        assertThat(Kinship.of(earlier.build(), later.build())).isEqualTo(kinship);
    }

    private static ByteString forced(long random) {
        return ByteString.copyFrom(Origin.PLAIN.forced(random).encode().asByteBuffer());
    }

    private static BackupHeader.Builder header(long chain, long term) {
        return BackupHeader.newBuilder().setCluster(1).setChain(chain).setRevision(100)
                .setSource(BackupSource.newBuilder().addMembers(1).addEndpoints(1).setTerm(term)
                        .setRevision(100).setIndexMin(200).setIndexMax(200));
    }
}
