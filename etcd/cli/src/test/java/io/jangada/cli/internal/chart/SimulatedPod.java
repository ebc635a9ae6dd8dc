// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A pod that follows {@link FoundingRules} as {@link PodStart} does, with one request in each tick. Afterwards it runs a member. */
final class SimulatedPod {
    private static final int STUCK_AFTER_TICKS = 12;

    final int ordinal;
    final String uid;
    final int template;
    final SimulatedRelease.Volume volume;
    boolean isTerminating;
    boolean isPartitioned;

    private final SimulatedRelease release;
    private final FoundingRules rules;
    private final Deque<Runnable> actions = new ArrayDeque<>();
    private boolean isRunning;
    private PodReport published = new PodReport.Silent("it starts");
    private int unreadyTicks;

    SimulatedPod(SimulatedRelease release, SimulatedRelease.Volume volume) {
        this.release = release;
        this.volume = volume;
        ordinal = volume.ordinal;
        uid = release.newUid();
        template = release.template;
        rules = new FoundingRules(ordinal,
                claims -> claims.stream().map(Release.Claim::uid).collect(Collectors.joining("+")));
    }

    void tick() {
        if (!isRunning) {
            maybeStart();
        } else if (volume.data == null && !isPartitioned) {
            actions.remove().run();
        } else {
            member().ifPresent(SimulatedCluster.Data::follow);
        }
        unreadyTicks = isReady() ? 0 : unreadyTicks + 1;
    }

    /* The container reads the ConfigMap only when it starts. */
    private void maybeStart() {
        if (volume.isBound && !isTerminating && template != SimulatedRelease.BROKEN_TEMPLATE) {
            isRunning = true;
            published = new PodReport.Empty(uid, "", "it has just started");
            int replicas = release.replicas;
            actions.add(release.isFounded ? () -> keepJoining(replicas) : this::beginRound);
        }
    }

    private void keepJoining(int replicas) {
        maybeJoin(replicas);
        actions.add(() -> keepJoining(replicas));
    }

    private void beginRound() {
        int replicas = release.replicas;
        actions.add(() -> rules.see(replicas, release.claims()));
        actions.add(() -> publish("it asks the others"));
        IntStream.range(0, replicas).filter(other -> other != ordinal)
                .forEach(other -> actions.add(() -> rules.hear(other, release.ask(other))));
        actions.add(() -> decide(replicas));
    }

    private void decide(int replicas) {
        switch (rules.decide()) {
            case FoundingRules.Found(var claims) -> {
                published = new PodReport.Silent("its member starts");
                actions.add(() -> volume.data = release.cluster(rules.proposal(), claims.size())
                        .found(ordinal));
            }
            case FoundingRules.Join _ -> maybeJoin(replicas);
            case FoundingRules.Wait(String reason) -> publish(reason);
        }
        actions.add(this::beginRound);
    }

    private void maybeJoin(int replicas) {
        release.pods.values().stream().filter(pod -> pod.ordinal < replicas)
                .flatMap(pod -> pod.member().stream()).map(SimulatedCluster.Data::cluster)
                .filter(cluster -> cluster.members.containsKey(ordinal)).findFirst()
                .ifPresentOrElse(cluster -> volume.data = cluster.join(ordinal),
                        () -> publish("no running member lists this pod yet"));
    }

    private void publish(String reason) {
        published = new PodReport.Empty(uid, rules.proposal(), reason);
        release.log(reason);
    }

    /** The member, if it runs and is reachable. */
    Optional<SimulatedCluster.Data> member() {
        return isStopped() || isPartitioned ? Optional.empty() : Optional.ofNullable(volume.data);
    }

    boolean isReady() {
        return member().filter(SimulatedCluster.Data::isReady).isPresent();
    }

    PodReport report() {
        return isStopped() || isPartitioned
                ? new PodReport.Silent("no answer")
                : member().<PodReport>map(data -> new PodReport.Member(data.view(uid)))
                        .orElse(published);
    }

    Release.Health health() {
        if (isTerminating) {
            return Release.Health.TERMINATING;
        }
        if (isStopped()) {
            return Release.Health.STOPPED;
        }
        if (isReady()) {
            return unreadyTicks == 0 ? Release.Health.AVAILABLE : Release.Health.READY;
        }
        return unreadyTicks < STUCK_AFTER_TICKS ? Release.Health.UNREADY : Release.Health.STUCK;
    }

    private boolean isStopped() {
        return !isRunning || (volume.data != null && volume.data.isRemoved());
    }
}
