// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static io.jangada.cli.Release.THIS_BUILD;
import static org.assertj.core.api.Assertions.assertThat;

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
 * One rolling upgrade of three members, with faults and large requests between its steps. The seed decides the steps, but not their timing.
 * For one thread.
 *
 * <p>The steps avoid two faults of the first two releases that no later release can repair. Both end members with a small heap:
 * <ul>
 * <li>Such a release admits requests that need more memory. It looks only at its own heap, and 0.2.0 also counts too little for long keys.
 * <li>It holds all entries that it has not applied in memory. So it cannot catch up with the bulk from an empty disk.
 * </ul>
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
        // The first two releases cannot revoke a lease with so many keys in a small heap.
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
            upgrade(any(member -> !cluster.isUpgraded(member)));
            if (isComplete()) {
                cluster.awaitVersion(earlier, THIS_BUILD);
            }
            sendLargeRequests();
            bulk.ifPresent(this::sendBulkRequest);
            // A fault could hide a difference, since a wiped member gets the state of another.
            cluster.assertAgreement();
            cluster.awaitReady();
            Predicate<MemberProcess> oldMayBeWiped = member -> bulk.isEmpty()
                    || cluster.heap(member) != Heap.SMALL;
            maybeFault(oldMayBeWiped);
            maybeGoBack(oldMayBeWiped);
        } while (!isComplete());
        bulk.ifPresent(keys -> assertThat(keys.revoke(any(cluster::isUpgraded))).isTrue());
    }

    private boolean isComplete() {
        return cluster.members().stream().allMatch(cluster::isUpgraded);
    }

    private void upgrade(MemberProcess member) throws IOException, InterruptedException {
        end(member);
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
        cluster.start(member, THIS_BUILD);
    }

    /** Stops or kills {@code member}. The others must go on serving. */
    private void end(MemberProcess member) throws InterruptedException {
        if (random.nextBoolean()) {
            cluster.stop(member);
        } else {
            cluster.kill(member);
        }
        cluster.awaitWrites();
    }

    private void sendLargeRequests() {
        if (random.nextBoolean()) {
            requests.repeatedCompares(any(member -> true));
        }
        requests.deepTransaction(any(member -> cluster.release(member).version() > 1));
        MemberProcess receiver = any(member -> true);
        switch (random.nextInt(3)) {
            case 0 -> requests.largestPut(receiver);
            case 1 -> requests.widestTransaction(receiver);
            default -> requests.compaction(receiver);
        }
    }

    private void sendBulkRequest(BulkKeys keys) {
        MemberProcess receiver = any(this::mayReceiveBulk);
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

    private boolean mayReceiveBulk(MemberProcess member) {
        return cluster.isUpgraded(member)
                || cluster.members().stream().noneMatch(one -> cluster.heap(one) == Heap.SMALL);
    }

    private void maybeFault(Predicate<MemberProcess> oldMayBeWiped)
            throws IOException, InterruptedException {
        MemberProcess victim = any(member -> true);
        Release release = cluster.release(victim);
        switch (random.nextInt(10)) {
            case 0, 1 -> {
                cluster.kill(victim);
                cluster.start(victim, release);
            }
            case 2, 3 -> {
                end(victim);
                if (release.equals(THIS_BUILD) || oldMayBeWiped.test(victim)) {
                    cluster.wipe(victim);
                }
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

    private void maybeGoBack(Predicate<MemberProcess> oldMayBeWiped)
            throws IOException, InterruptedException {
        if (!hasGoneBack && !isComplete() && random.nextInt(5) == 0) {
            hasGoneBack = true;
            MemberProcess member = any(cluster::isUpgraded);
            if (oldMayBeWiped.test(member)) { // The way back may need an empty disk.
                end(member);
                cluster.goBack(member, earlier);
            }
        }
    }

    private MemberProcess any(Predicate<MemberProcess> condition) {
        return pick(random, cluster.members().stream().filter(condition).toList());
    }

    private static <T> T pick(RandomGenerator random, List<T> candidates) {
        return candidates.get(random.nextInt(candidates.size()));
    }
}
