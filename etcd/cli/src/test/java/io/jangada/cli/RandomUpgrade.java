// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static io.jangada.cli.Release.THIS_BUILD;

import io.jangada.cli.BulkKeys.Shape;
import io.jangada.cli.MixedCluster.Heap;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * One upgrade of three members, with faults and large requests between its steps. It is a rolling upgrade, unless the release is too old
 * for that. The seed decides the steps, but not their timing. For one thread.
 */
final class RandomUpgrade {
    private static final int MEMBER_COUNT = 3;
    /** About the time in which a member starts, and changes the format of its files. */
    private static final int START_MILLIS = 1_500;

    private final MixedCluster cluster;
    private final Release earlier;
    private final RandomGenerator random;
    private final LargeRequests requests;
    private boolean hasGoneBack;

    private RandomUpgrade(MixedCluster cluster, Release earlier, RandomGenerator random) {
        this.cluster = cluster;
        this.earlier = earlier;
        this.random = random;
        this.requests = new LargeRequests(cluster);
    }

    static void run(Path folder, Release earlier, long seed)
            throws IOException, InterruptedException {
        var random = new SplittableRandom(seed * 31 + earlier.version());
        // The bulk takes most of the time of a run, so only one run in four has it.
        Optional<Shape> bulk = random.nextInt(4) == 0
                ? Optional.of(pick(random, List.of(Shape.values())))
                : Optional.empty();
        // The first two releases may need more than a small heap for so many keys.
        boolean hasSmallHeaps = bulk.map(shape -> shape != Shape.MANY_KEYS)
                .orElseGet(() -> random.nextInt(3) == 0);
        List<Heap> heaps = Stream.concat(Stream.of(Heap.SMALL),
                Stream.generate(() -> random.nextBoolean() ? Heap.SMALL : Heap.DEFAULT))
                .limit(MEMBER_COUNT).map(heap -> hasSmallHeaps ? heap : Heap.DEFAULT).toList();
        var flags = new ArrayList<String>();
        if (!hasSmallHeaps) {
            flags.add(LargeRequests.ADMIT_COMPARES);
        }
        if (random.nextBoolean()) { // A wiped member then gets a snapshot, and otherwise the whole log.
            flags.addAll(List.of("--snapshot-count=300", "--snapshot-catchup-entries=50"));
        }
        MixedCluster.run(folder, earlier, heaps, flags,
                cluster -> new RandomUpgrade(cluster, earlier, random).upgradeAll(
                        bulk.map(shape -> BulkKeys.put(cluster, cluster.members().getFirst(),
                                shape))));
    }

    private void upgradeAll(Optional<BulkKeys> bulk) throws IOException, InterruptedException {
        do {
            if (earlier.isTooOld()) {
                upgradeAtOnce();
            } else {
                upgrade(any(member -> !cluster.isUpgraded(member)));
            }
            if (isComplete()) {
                cluster.awaitVersion(earlier, THIS_BUILD);
            }
            sendLargeRequests();
            bulk.ifPresent(this::sendBulkRequest);
            // A fault could hide a difference, since a wiped member gets the state of another.
            cluster.assertAgreement();
            cluster.awaitReady();
            maybeFault();
            maybeGoBack();
        } while (!isComplete());
        bulk.ifPresent(keys -> keys.revoke(anyMember()));
    }

    private boolean isComplete() {
        return cluster.members().stream().allMatch(cluster::isUpgraded);
    }

    private void upgradeAtOnce() throws IOException, InterruptedException {
        for (MemberProcess member : cluster.members()) {
            stopOrKill(member);
        }
        maybeHarm(anyMember());
        cluster.start(cluster.members(), THIS_BUILD);
    }

    private void upgrade(MemberProcess member) throws IOException, InterruptedException {
        end(member);
        maybeHarm(member);
        cluster.start(member, THIS_BUILD);
    }

    /** May wipe the stopped {@code member}, or interrupt its first start with this build. */
    private void maybeHarm(MemberProcess member) throws IOException, InterruptedException {
        switch (random.nextInt(4)) {
            case 0 -> cluster.wipe(member);
            case 1 -> {
                cluster.launch(member, THIS_BUILD);
                Thread.sleep(Duration.ofMillis(random.nextInt(START_MILLIS))); // Any moment is right.
                cluster.kill(member);
            }
            default -> {
            }
        }
    }

    /** Stops or kills {@code member}. The others must go on serving. */
    private void end(MemberProcess member) throws InterruptedException {
        stopOrKill(member);
        cluster.awaitWrites();
    }

    private void stopOrKill(MemberProcess member) throws InterruptedException {
        if (random.nextBoolean()) {
            cluster.stop(member);
        } else {
            cluster.kill(member);
        }
    }

    private void sendLargeRequests() {
        if (random.nextBoolean()) {
            requests.repeatedCompares(anyMember());
        }
        requests.deepTransaction(anyMember());
        MemberProcess receiver = anyMember();
        switch (random.nextInt(3)) {
            case 0 -> requests.largestPut(receiver);
            case 1 -> requests.widestTransaction(receiver);
            default -> requests.compaction(receiver);
        }
    }

    private void sendBulkRequest(BulkKeys keys) {
        MemberProcess receiver = anyMember();
        if (keys.shape() == Shape.MANY_KEYS && random.nextBoolean()) {
            keys.revoke(receiver);
        } else if (random.nextBoolean()) {
            keys.delete(receiver);
        } else if (random.nextBoolean()) {
            keys.compare(receiver);
        } else {
            keys.read(receiver);
        }
    }

    private void maybeFault() throws IOException, InterruptedException {
        MemberProcess victim = anyMember();
        Release release = cluster.release(victim);
        switch (random.nextInt(10)) {
            case 0, 1 -> {
                cluster.kill(victim);
                cluster.start(victim, release);
            }
            case 2, 3 -> {
                end(victim);
                cluster.wipe(victim);
                cluster.start(victim, release);
            }
            case 4 -> killAll();
            default -> {
            }
        }
    }

    private void killAll() throws IOException, InterruptedException {
        List<MemberProcess> members = cluster.members();
        List<Release> releases = members.stream().map(cluster::release).toList();
        for (MemberProcess member : members) {
            cluster.kill(member);
        }
        for (int i = 0; i < members.size(); i++) {
            cluster.launch(members.get(i), releases.get(i));
        }
        cluster.awaitReady();
    }

    private void maybeGoBack() throws IOException, InterruptedException {
        if (!hasGoneBack && !isComplete() && random.nextInt(5) == 0) {
            hasGoneBack = true;
            MemberProcess member = any(cluster::isUpgraded);
            end(member);
            cluster.start(member, earlier);
        }
    }

    private MemberProcess anyMember() {
        return pick(random, cluster.members());
    }

    private MemberProcess any(Predicate<MemberProcess> condition) {
        return pick(random, cluster.members().stream().filter(condition).toList());
    }

    private static <T> T pick(RandomGenerator random, List<T> candidates) {
        return candidates.get(random.nextInt(candidates.size()));
    }
}
