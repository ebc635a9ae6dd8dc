// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.toolclient.output.CommandFailure;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A job that follows {@link RolloutRules} as {@link Rollout} does. It chooses a step in one tick, and takes it in the next. */
final class SimulatedJob {
    private final SimulatedRelease release;
    private final Function<RolloutRules, Step> rule;
    /** Zero while the job does not run. */
    private int wanted;
    private @Nullable Step chosen;

    private SimulatedJob(SimulatedRelease release, Function<RolloutRules, Step> rule) {
        this.release = release;
        this.rule = rule;
    }

    static SimulatedJob shrink(SimulatedRelease release) {
        return new SimulatedJob(release, RolloutRules::shrink);
    }

    static SimulatedJob rollout(SimulatedRelease release) {
        return new SimulatedJob(release, rules -> {
            Step step = rules.rollOut();
            if (step instanceof Step.Done) {
                assertThat(release.isComplete(rules.wanted())).as("\"done\" is true").isTrue();
            }
            return step;
        });
    }

    void replace(int members) {
        wanted = members;
        chosen = null;
    }

    void delete() {
        replace(0);
    }

    boolean runs() {
        return wanted > 0;
    }

    boolean isChangingMembers() {
        return chosen instanceof Step.AddMember || chosen instanceof Step.RemoveMember;
    }

    void tick(boolean isShrinking) {
        Step step = chosen;
        chosen = null;
        try {
            if (step != null) {
                release.log(step.toString());
                take(step);
            } else if (runs()) {
                chosen = rule.apply(new RolloutRules(release.look(isShrinking), wanted,
                        this::members));
            }
        } catch (CommandFailure _) {
            release.log("a job finds no quorum");
        }
    }

    private Map<Integer, List<Long>> members() {
        Map<Integer, List<Long>> ids = new TreeMap<>();
        cluster().members.forEach((ordinal, id) -> ids.put(ordinal, List.of(id)));
        return ids;
    }

    private void take(Step step) {
        switch (step) {
            case Step.Done _ -> delete();
            case Step.Wait _ -> {
            }
            case Step.MarkFounded _ -> release.isFounded = release.replicas > 0;
            case Step.EvictPod(var pod) -> deletePod(pod);
            case Step.DeletePod(var pod) -> deletePod(pod);
            case Step.AddMember(int ordinal) -> cluster().maybeAdd(ordinal);
            case Step.RemoveMember remove -> cluster().maybeRemove(remove.memberId());
            case Step.RetireClaim(var claim) ->
                release.volume(claim.ordinal()).ifPresent(volume -> volume.isRetired = true);
            case Step.DeleteClaim(var claim) -> release.volume(claim.ordinal())
                    .filter(volume -> volume.uid.equals(claim.uid())).ifPresent(volume -> {
                        assertThat(volume.data != null && volume.data.votes())
                                .as("a job deletes a voter's volume").isFalse();
                        volume.isTerminating = true;
                    });
        }
    }

    private void deletePod(Release.Pod seen) {
        release.pod(seen.ordinal()).filter(pod -> pod.uid.equals(seen.uid()))
                .ifPresent(pod -> pod.isTerminating = true);
    }

    private SimulatedCluster cluster() {
        return Optional.ofNullable(release.served).filter(SimulatedCluster::maybeWrite)
                .orElseThrow(() -> CommandFailure.error("no quorum"));
    }
}
