// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.console;

import io.jangada.raftnode.trace.internal.ElectionStep;
import io.jangada.raftnode.trace.internal.ElectionStep.Kind;
import io.jangada.server.internal.trace.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * The last election that one of the members remembers to have won. The story follows the winner. The members' clocks are unrelated, so a
 * voter's step has no time: it stands after the winner's request, and before the winner's receipt of the answer. Immutable.
 *
 * @param winner the member that won
 * @param term the term that it won
 * @param recorded the steps of each member, oldest first
 */
record ElectionStory(long winner, long term, Map<Long, List<ElectionStep>> recorded) {

    private static final Set<Kind> REASONS = Set.of(Kind.LEADER_GONE, Kind.TIMEOUT_NOW);
    private static final Set<Kind> CAMPAIGNING = Set.of(Kind.PRE_CANDIDATE, Kind.PRE_VOTE_ASKED,
            Kind.PRE_VOTE_RECEIVED, Kind.CANDIDATE, Kind.VOTE_ASKED, Kind.VOTE_RECEIVED,
            Kind.LEADER);
    private static final Set<Kind> LEADING = Set.of(Kind.FORCED, Kind.ACKNOWLEDGED,
            Kind.FIRST_COMMIT);

    /** Empty if no member remembers an election that it won. */
    static Optional<ElectionStory> last(Map<Long, List<ElectionStep>> recorded) {
        return recorded.keySet().stream()
                .flatMap(member -> recorded.getOrDefault(member, List.of()).stream()
                        .filter(step -> step.kind() == Kind.LEADER)
                        .map(won -> new ElectionStory(member, won.term(), recorded)))
                .max(Comparator.comparingLong(ElectionStory::term));
    }

    /** The steps in an order in which they can have happened. */
    List<Step> steps(LongFunction<String> names) {
        List<ElectionStep> campaign = campaign();
        List<Step> steps = new ArrayList<>();
        Set<Step> unheard = new LinkedHashSet<>();
        for (ElectionStep step : campaign) {
            switch (step.kind()) {
                case PRE_VOTE_ASKED, VOTE_ASKED -> answer(step, names).ifPresent(unheard::add);
                case PRE_VOTE_RECEIVED, VOTE_RECEIVED ->
                    answer(step, names).filter(unheard::remove).ifPresent(steps::add);
                case CANDIDATE, FORCED, ACKNOWLEDGED, FIRST_COMMIT -> {
                    steps.addAll(unheard);
                    unheard.clear();
                }
                default -> {
                }
            }
            steps.add(step(step, winner, names,
                    OptionalLong.of(step.nanos() - campaign.getFirst().nanos())));
        }
        steps.addAll(unheard);
        int end = steps.size()
                - (int) campaign.stream().map(ElectionStep::kind).filter(LEADING::contains).count();
        steps.addAll(end, recorded.keySet().stream()
                .flatMap(member -> last(member, EnumSet.of(Kind.FOLLOWS), names).stream())
                .toList());
        return steps;
    }

    /* The winner's steps in its last round, after the reason for its campaign if it knows one. */
    private List<ElectionStep> campaign() {
        List<ElectionStep> all = recorded.getOrDefault(winner, List.of());
        List<ElectionStep> campaign = new ArrayList<>();
        for (ElectionStep step : all) {
            if (step.term() == term
                    && (CAMPAIGNING.contains(step.kind()) || LEADING.contains(step.kind()))) {
                if (step.kind() == Kind.PRE_CANDIDATE) {
                    campaign.clear(); // An earlier pre-vote has failed.
                }
                campaign.add(step);
            }
        }
        all.subList(0, all.indexOf(campaign.getFirst())).reversed().stream()
                .filter(step -> REASONS.contains(step.kind()) || step.kind() == Kind.FOLLOWS
                        || step.kind() == Kind.LEADER)
                .findFirst().filter(step -> REASONS.contains(step.kind()))
                .ifPresent(reason -> campaign.add(0, reason));
        return campaign;
    }

    /* How the peer of the winner's step answered. */
    private Optional<Step> answer(ElectionStep step, LongFunction<String> names) {
        boolean isPreVote = step.kind() == Kind.PRE_VOTE_ASKED
                || step.kind() == Kind.PRE_VOTE_RECEIVED;
        return last(step.peer(),
                isPreVote
                        ? EnumSet.of(Kind.PRE_VOTE_GRANTED, Kind.PRE_VOTE_REFUSED)
                        : EnumSet.of(Kind.VOTE_GRANTED, Kind.VOTE_REFUSED),
                names);
    }

    private Optional<Step> last(long member, Set<Kind> kinds, LongFunction<String> names) {
        return recorded.getOrDefault(member, List.of()).reversed().stream()
                .filter(step -> kinds.contains(step.kind()) && step.peer() == winner
                        && step.term() == term)
                .findFirst().map(step -> step(step, member, names, OptionalLong.empty()));
    }

    private static Step step(ElectionStep step, long member, LongFunction<String> names,
            OptionalLong nanos) {
        return new Step(step.kind().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                names.apply(member), step.peer() == 0 ? "" : names.apply(step.peer()), "", nanos,
                0);
    }
}
