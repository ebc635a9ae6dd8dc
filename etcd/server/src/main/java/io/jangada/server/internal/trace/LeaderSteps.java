// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.trace;

import io.jangada.raftnode.TraceStep;
import io.jangada.raftnode.TraceStep.Kind;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * Converts the times of steps between the leader's clock and a follower's. The two clocks are unrelated, but no message
 * arrives before it was sent. So each message between the two members limits the difference of their clocks. This class uses the middle of
 * the remaining interval. Pure functions.
 */
final class LeaderSteps {
    private LeaderSteps() {}

    /**
     * The steps of {@code leader} with times of the clock of {@code self}. Empty if no messages limit the difference of the clocks in both
     * directions.
     *
     * @param own the steps that {@code self} recorded
     * @param votersCount the number of voters in the group
     */
    static List<TraceStep> byOwnClock(List<TraceStep> own, List<TraceStep> leader, long self,
            int votersCount) {
        OptionalLong least = least(own, leader, self);
        OptionalLong most = most(own, leader, self, votersCount);
        if (least.isEmpty() || most.isEmpty()) {
            return List.of();
        }
        return shifted(leader, middle(least.getAsLong(), most.getAsLong()));
    }

    /**
     * The steps of {@code follower} with times of the leader's clock. If the follower has not answered yet, its entry seems to arrive at
     * once. Empty if the leader has sent it nothing.
     */
    static List<TraceStep> byLeadersClock(List<TraceStep> steps, List<TraceStep> leader,
            long follower) {
        OptionalLong most = most(steps, leader, follower, 0);
        if (most.isEmpty()) {
            return List.of();
        }
        long least = least(steps, leader, follower).orElse(most.getAsLong());
        return shifted(steps, -middle(least, most.getAsLong()));
    }

    /* The least that the follower's clock can be ahead: the leader received nothing before the follower sent it. */
    private static OptionalLong least(List<TraceStep> own, List<TraceStep> leader, long self) {
        return LongStream.concat(
                gap(nanos(own, Kind.FORWARDED), nanos(leader, Kind.APPENDED)),
                LongStream.concat(
                        gap(nanos(own, Kind.FORCED), nanos(leader, Kind.ACKNOWLEDGED, self)),
                        gap(nanos(own, Kind.READ_ASKED), nanos(leader, Kind.READ_TAKEN))))
                .max();
    }

    /* The most that it can be ahead: the follower received nothing before the leader sent it. */
    private static OptionalLong most(List<TraceStep> own, List<TraceStep> leader, long self,
            int votersCount) {
        return LongStream.concat(
                gap(nanos(own, Kind.APPENDED), nanos(leader, Kind.SENT, self)),
                LongStream.concat(
                        gap(nanos(own, Kind.COMMITTED), nanos(leader, Kind.COMMITTED)),
                        gap(nanos(own, Kind.READ_INDEX_KNOWN), quorum(leader, votersCount))))
                .min();
    }

    private static long middle(long least, long most) {
        return least + (most - least) / 2;
    }

    private static List<TraceStep> shifted(List<TraceStep> steps, long nanos) {
        return steps.stream().map(step -> new TraceStep(step.kind(), step.member(), step.at(),
                step.thread(), step.nanos() + nanos)).toList();
    }

    private static LongStream gap(OptionalLong own, OptionalLong leader) {
        return own.isPresent() && leader.isPresent()
                ? LongStream.of(own.getAsLong() - leader.getAsLong())
                : LongStream.empty();
    }

    /* When the leader could answer a read: as soon as enough members had confirmed it, where the leader itself counts. If the leader relies
     * on its lease, it asks no member, and could answer at once. */
    private static OptionalLong quorum(List<TraceStep> leader, int votersCount) {
        List<TraceStep> confirmed = leader.stream()
                .filter(step -> step.kind() == Kind.READ_CONFIRMED).toList();
        int needed = votersCount / 2;
        return needed >= 1 && confirmed.size() >= needed
                ? OptionalLong.of(confirmed.get(needed - 1).nanos())
                : nanos(leader, Kind.READ_TAKEN);
    }

    private static OptionalLong nanos(List<TraceStep> steps, Kind kind) {
        return steps.stream().filter(step -> step.kind() == kind).mapToLong(TraceStep::nanos)
                .findFirst();
    }

    private static OptionalLong nanos(List<TraceStep> steps, Kind kind, long member) {
        return nanos(steps.stream().filter(step -> step.member() == member).toList(), kind);
    }
}
