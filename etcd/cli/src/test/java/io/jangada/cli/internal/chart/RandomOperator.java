// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Gives random commands to a {@link SimulatedRelease}, often before the last one has finished. The seed also orders all other actors. */
final class RandomOperator {
    private static final int TIMEOUT_ROUNDS = 400;

    private final SimulatedRelease release;
    private final Random random;
    private final boolean usesArgo;
    private final SimulatedJob shrink;
    private final SimulatedJob rollout;
    private final List<Runnable> actors = new ArrayList<>();
    /** The rest of the running command. */
    private final Deque<Runnable> stages = new ArrayDeque<>();
    private boolean awaitsShrink;
    private Values values = new Values(3, 0);
    private Values previous = values;

    private record Values(int members, int template) {}

    RandomOperator(SimulatedRelease release, long seed) {
        this.release = release;
        random = new Random(seed);
        usesArgo = seed % 2 == 0;
        shrink = SimulatedJob.shrink(release);
        rollout = SimulatedJob.rollout(release);
        actors.addAll(List.of(release::write, this::continueCommand, () -> shrink.tick(true),
                () -> rollout.tick(shrink.runs())));
        IntStream.range(0, SimulatedRelease.PODS_MAX).forEach(ordinal -> {
            actors.add(() -> release.reconcile(ordinal));
            actors.add(() -> release.pod(ordinal).ifPresent(SimulatedPod::tick));
        });
    }

    void step() {
        int ordinal = random.nextInt(Math.max(1, release.volumes.size()));
        switch (random.nextInt(12)) {
            case 0, 1, 2 -> upgrade(new Values(anyMembers(), values.template()));
            case 3, 4 -> upgrade(new Values(values.members(),
                    random.nextInt(SimulatedRelease.BROKEN_TEMPLATE, 7)));
            case 5 -> begin("rollback", previous, true);
            case 6 -> uninstall();
            case 7 -> deletePod(ordinal);
            case 8, 9 -> release.volume(ordinal).ifPresent(this::maybeDeleteVolume);
            case 10 -> release.pod(ordinal).ifPresent(pod -> {
                release.log("> partition pod " + ordinal);
                pod.isPartitioned = true;
            });
            default -> repair();
        }
        for (int rounds = random.nextInt(random.nextBoolean() ? 6 : 40); rounds > 0; rounds--) {
            runRound();
        }
    }

    /** Ends the faults, and applies the remedies of docs/server/kubernetes.md. The rollout must then finish. */
    void finish() {
        repair();
        shrink.delete(); // Its deadline has passed.
        int wanted = values.members();
        if (completes(wanted)) {
            return;
        }
        release.log("remedy: the former number of members");
        int former = Stream.concat(release.volumes.keySet().stream(),
                Stream.ofNullable(release.served)
                        .flatMap(cluster -> cluster.members.keySet().stream()))
                .mapToInt(ordinal -> (ordinal + 1) | 1).max().orElseThrow();
        if (!completes(former)) {
            assertThat(release.served).as("a cluster whose rollout never ends").isNull();
            release.log("remedy: delete the claims of an interrupted founding");
            uninstall();
            release.pods.clear();
            release.volumes.clear();
        }
        assertThat(completes(wanted)).as("the rollout ends after the remedy").isTrue();
    }

    private boolean completes(int members) {
        upgrade(new Values(members, Math.max(0, values.template())));
        for (int round = 0; round < TIMEOUT_ROUNDS; round++) {
            runRound();
            if (stages.isEmpty() && !rollout.runs()) {
                return true;
            }
        }
        shrink.delete();
        return false;
    }

    /* Each actor moves once on average. */
    private void runRound() {
        for (int i = 0; i < actors.size(); i++) {
            actors.get(random.nextInt(actors.size())).run();
        }
    }

    private int anyMembers() {
        return List.of(1, 1, 3, 3, 3, 5, 5, 7).get(random.nextInt(8));
    }

    private void upgrade(Values next) {
        begin("upgrade", next, usesArgo || next.members() < release.replicas);
    }

    private void begin(String command, Values next, boolean hasShrinkHook) {
        interrupt();
        release.log("> " + (release.replicas == 0 ? "install" : command) + " " + next);
        previous = values;
        values = next;
        awaitsShrink = hasShrinkHook;
        if (hasShrinkHook) {
            shrink.replace(next.members());
        }
        stages.add(() -> {
            release.replicas = next.members();
            release.template = next.template();
        });
        stages.add(() -> rollout.replace(next.members()));
    }

    private void continueCommand() {
        if (!stages.isEmpty() && !(awaitsShrink && shrink.runs())) {
            stages.remove().run();
        }
    }

    /* Helm deletes the shrink job after a timeout, but cannot if it is killed. */
    private void interrupt() {
        stages.clear();
        if (random.nextInt(4) > 0) {
            shrink.delete();
        }
    }

    private void uninstall() {
        interrupt();
        release.log(rollout.runs() ? "> uninstall, and the job survives" : "> uninstall");
        release.replicas = 0;
        release.isFounded = false;
        release.pods.values().forEach(pod -> pod.isTerminating = true);
    }

    private void deletePod(int ordinal) {
        release.log("> delete pod " + ordinal);
        release.pod(ordinal).ifPresent(pod -> pod.isTerminating = true);
    }

    /* While a job's request to change the members is under way, nobody knows which majority must keep its volumes. */
    private void maybeDeleteVolume(SimulatedRelease.Volume volume) {
        if (release.served == null) {
            release.log("> lose volume " + volume.ordinal + " before the first election");
            release.pods.remove(volume.ordinal);
            release.volumes.remove(volume.ordinal);
        } else if (release.keepsMajorityWithout(volume) && !shrink.isChangingMembers()
                && !rollout.isChangingMembers()) {
            release.log("> delete claim " + volume.ordinal);
            volume.isTerminating = true;
            if (random.nextBoolean()) {
                deletePod(volume.ordinal);
            }
        }
    }

    private void repair() {
        release.log("> end the partitions, and delete the pods of deleted claims");
        for (SimulatedPod pod : release.pods.values()) {
            pod.isPartitioned = false;
            pod.isTerminating |= pod.volume.isTerminating;
        }
    }
}
