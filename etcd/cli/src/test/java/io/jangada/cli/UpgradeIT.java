// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static io.jangada.cli.Release.THIS_BUILD;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A rolling upgrade from the real program of the last release, and the rollback. The cluster uses mTLS between its members and is under
 * load. It has users, leases and watchers, or loses disks. {@link MixedCluster#run} ends the test with the checks of hashes and
 * acknowledged writes.
 */
@Tag("thorough")
class UpgradeIT {
    private static final List<String> FLAGS = List.of("--bcrypt-cost=4");

    @Tag("gate")
    @Test
    void usersLeasesAndWatchersOutlastAnUpgradeAndTheWayBack(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        Release earlier = Release.last();
        MixedCluster.runWithPeerTls(folder, earlier, FLAGS, cluster -> {
            List<MemberProcess> members = cluster.members();
            TwoUsers.add(cluster, members.getFirst());
            try (var clients = new Clients(cluster)) {
                // If this build has a newer version, the way back ends with the upgrade of the last member.
                boolean isNewer = THIS_BUILD.version() > earlier.version();
                List<MemberProcess> returning = isNewer ? members.subList(0, 2) : members;
                roll(cluster, clients, returning, THIS_BUILD);
                roll(cluster, clients, returning, earlier);
                if (isNewer) {
                    roll(cluster, clients, members, THIS_BUILD);
                    cluster.awaitVersion(earlier, THIS_BUILD);
                }
                clients.finish();
            }
        });
    }

    /* During each repair, both peers run the same release. So the test knows the leader's release. */
    @Test
    void eachReleaseRepairsTheOtherAndARollbackKeepsTheRepair(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        Release earlier = Release.last();
        MixedCluster.runWithPeerTls(folder, earlier, FLAGS, cluster -> {
            MemberProcess repaired = cluster.members().get(0);
            MemberProcess second = cluster.members().get(1);
            MemberProcess third = cluster.members().get(2);

            cluster.print("an old leader repairs a new member, which then rolls back");
            replaceDisk(cluster, repaired, THIS_BUILD);
            restartWhileOthersElect(cluster, second, THIS_BUILD);
            restartWithoutRepair(cluster, repaired, earlier);
            restartWhileOthersElect(cluster, third, THIS_BUILD);

            cluster.print("a new leader repairs an old member");
            replaceDisk(cluster, repaired, earlier);
            restartWhileOthersElect(cluster, third, THIS_BUILD);
            restartWithoutRepair(cluster, repaired, THIS_BUILD);
            cluster.awaitVersion(earlier, THIS_BUILD);
            if (THIS_BUILD.version() > earlier.version()) {
                return; // The way back has ended.
            }

            cluster.print("new members repair a new one, which then rolls back");
            replaceDisk(cluster, repaired, THIS_BUILD);
            restartWithoutRepair(cluster, repaired, earlier);
            restartWhileOthersElect(cluster, third, THIS_BUILD);

            cluster.print("that member loses another disk before its next upgrade");
            replaceDisk(cluster, repaired, earlier);
            restartWithoutRepair(cluster, repaired, THIS_BUILD);
            restartWhileOthersElect(cluster, third, THIS_BUILD);
        });
    }

    private static void replaceDisk(MixedCluster cluster, MemberProcess member, Release release)
            throws IOException, InterruptedException {
        cluster.kill(member);
        cluster.wipe(member);
        cluster.start(member, release);
        cluster.ledger().assertKeptBy(member);
    }

    /* Another repair would hide that the release cannot use the directory. */
    private static void restartWithoutRepair(MixedCluster cluster, MemberProcess member,
            Release release) throws IOException, InterruptedException {
        cluster.stop(member);
        long repairCount = MixedCluster.repairCount(member);
        cluster.start(member, release);
        cluster.ledger().assertKeptBy(member);
        assertThat(MixedCluster.repairCount(member)).as("repairs after a start with %s", release)
                .isEqualTo(repairCount);
    }

    /* While one member is down, each of the other two needs its peer's vote and acknowledgements. */
    private static void restartWhileOthersElect(MixedCluster cluster, MemberProcess member,
            Release release) throws IOException, InterruptedException {
        cluster.stop(member);
        List<MemberProcess> others = cluster.members().stream().filter(MemberProcess::isAlive)
                .toList();
        cluster.lead(others.getLast()); // It may lead already.
        others.forEach(cluster::lead);
        cluster.start(member, release);
    }

    /* The first member is killed, so that the other program applies its log. All members keep their directories. */
    private static void roll(MixedCluster cluster, Clients clients, List<MemberProcess> members,
            Release release) throws IOException, InterruptedException {
        for (MemberProcess member : members) {
            if (member.equals(members.getFirst())) {
                cluster.kill(member);
            } else {
                cluster.stop(member);
            }
            cluster.start(member, release);
            clients.use(member);
        }
    }

    /** The leases and watchers that must outlast the restarts. */
    private static final class Clients implements AutoCloseable {
        private final MixedCluster cluster;
        private final HeldLease lasting;
        /** One for each member. So one program grants a lease, and a member of the other program revokes it. */
        private final Queue<HeldLease> passing = new ArrayDeque<>();
        /** One watcher goes on at another member. The other one waits for its member, and then reads the history. */
        private final List<ResumingWatcher> watchers;

        Clients(MixedCluster cluster) {
            this.cluster = cluster;
            List<MemberProcess> members = cluster.members();
            lasting = HeldLease.grant(cluster.ledger(), members.getFirst());
            members.forEach(member -> passing.add(HeldLease.grant(cluster.ledger(), member)));
            watchers = List.of(new ResumingWatcher(members, TwoUsers.APPLICATION),
                    new ResumingWatcher(members.subList(0, 1), TwoUsers.APPLICATION));
            awaitWatchers(members.getFirst());
        }

        void use(MemberProcess member) {
            TwoUsers.assertRightsHold(cluster, member);
            TwoUsers.assertUnknownTypeIsAppliedAlike(cluster);
            lasting.renew(member);
            passing.forEach(lease -> lease.renew(member));
            passing.remove().revoke(member);
            passing.add(HeldLease.grant(cluster.ledger(), member));
            cluster.ledger().assertKeptBy(member);
            awaitWatchers(member);
        }

        void finish() {
            MemberProcess member = cluster.members().getLast();
            lasting.revoke(member);
            awaitWatchers(member);
            for (ResumingWatcher watcher : watchers) {
                assertThat(watcher.watchCount()).as("the first watch, and one after each way")
                        .isGreaterThanOrEqualTo(3);
                watcher.assertComplete(member);
            }
        }

        private void awaitWatchers(MemberProcess member) {
            long revision = Calls.revision(member);
            cluster.await("the watchers to reach revision " + revision,
                    () -> watchers.stream().allMatch(watcher -> watcher.revision() >= revision));
        }

        @Override
        public void close() {
            watchers.forEach(ResumingWatcher::close);
        }
    }
}
