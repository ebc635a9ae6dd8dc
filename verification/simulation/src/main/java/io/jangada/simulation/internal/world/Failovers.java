// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.world;

import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.SnapshotProgress;
import io.jangada.simulation.Scenario;
import io.jangada.simulation.internal.check.Invariants;
import io.jangada.simulation.internal.kit.BrokenPromise;
import io.jangada.simulation.internal.kit.RarePoints;
import io.jangada.simulation.internal.kit.Scenarios;
import io.jangada.simulation.internal.network.Bandwidth;
import io.jangada.simulation.internal.seed.Chance;
import io.jangada.simulation.internal.seed.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that the outage after a killed leader is short (ADR 17): the others elect a leader within
 * half an election timeout, and answer the writes that were lost with the old leader. The checks
 * apply if nothing else goes wrong meanwhile, and the group uses pre-votes and no lease reads.
 */
public final class Failovers {
    private static final Duration ANSWER = Duration.ofSeconds(1);

    private final World world;
    private final Chance chance;
    private final boolean applies;
    /**
     * Whether to check that lost writes are answered promptly. Narrow links and slow state machines
     * may delay any answer.
     */
    private final boolean answersAtOnce;
    /** For each write without an answer, the process that has proposed it. */
    private final Map<Long, ServerProcess> open = new TreeMap<>();
    private long disturbances;
    private Runnable atNextWrite = () -> {};

    Failovers(World world) {
        this.world = world;
        Scenario scenario = world.scenario();
        chance = Chance.of(scenario.seed(), "failovers");
        applies = Scenarios.isMild(scenario) && scenario.options().preVote()
                && !scenario.options().leaseReads();
        answersAtOnce = Bandwidth.Limits.of(scenario.seed()).isEmpty()
                && !Seeds.hasSlowStateMachines(scenario.seed());
    }

    /** Records that a client sends the write {@code number} to {@code process}. */
    public void sent(ServerProcess process, long number) {
        if (applies && process.isReady()) {
            open.put(number, process);
            world.later(chance.span(ClientNetwork.LATENCY_MIN, ClientNetwork.LATENCY_MAX),
                    atNextWrite);
            atNextWrite = () -> {};
        }
    }

    /** Whether the checks apply to this run. */
    public boolean applies() {
        return applies;
    }

    /**
     * Runs {@code fault} while the next write is in flight. A fault at a random time would rarely
     * hit a write.
     */
    public void atNextWrite(Runnable fault) {
        atNextWrite = fault;
    }

    /** Records that a member answers the client's request {@code number}. */
    public void answered(long number) {
        open.remove(number);
    }

    /** Cancels the pending checks, because another fault may prolong the current outage. */
    public void disturbed() {
        disturbances++;
    }

    /** Called when {@code process} is about to be killed. */
    void killed(ServerProcess process) {
        disturbed();
        open.values().removeIf(process::equals);
        RaftStatus old = process.node().status();
        if (!applies || !old.isLeader() || !isSettled(process, old)) {
            return;
        }
        expectLeader(old);
        if (answersAtOnce) {
            Duration timeout = Scenarios.electionTimeout(world.scenario());
            Set<Long> waiting = new TreeSet<>(open.keySet());
            unlessDisturbed(timeout.plus(ANSWER), () -> checkAnswers(old, waiting));
        }
    }

    /** Whether all voters follow {@code leader}, reach each other, and may campaign. */
    private boolean isSettled(ServerProcess leader, RaftStatus leads) {
        List<Long> voters = leads.confState().voters();
        List<ServerProcess> running = world.processes().stream()
                .filter(one -> voters.contains(one.id())).toList();
        return voters.size() >= 3 && running.size() == voters.size()
                && running.stream().allMatch(one -> {
                    RaftStatus status = one.node().status();
                    return status.votes() && status.leader() == leader.id()
                            && status.term() == leads.term()
                            && status.confState().equals(leads.confState())
                            && voters.stream().allMatch(
                                    id -> id == one.id() || one.host().network().isConnected(id));
                });
    }

    private void unlessDisturbed(Duration span, Invariants.Look check) {
        long before = disturbances;
        world.later(span, () -> {
            if (disturbances == before) {
                world.invariants().keep(check);
            }
        });
    }

    /* A voter sends no response while it restores a snapshot, so the time counts from the end of that. */
    private void expectLeader(RaftStatus old) {
        boolean hasWaited = majorityWaitsForRestore(old);
        unlessDisturbed(Scenarios.electionTimeout(world.scenario()).dividedBy(2), () -> {
            if (world.leader().isEmpty() && (hasWaited || majorityWaitsForRestore(old))) {
                expectLeader(old);
            } else {
                checkLeader(old);
            }
        });
    }

    private boolean majorityWaitsForRestore(RaftStatus old) {
        List<Long> voters = old.confState().voters();
        long restoringCount = world.processes().stream()
                .filter(one -> voters.contains(one.id()) && one.node().snapshotProgress().stream()
                        .anyMatch(progress -> progress.step() == SnapshotProgress.Step.RESTORING))
                .count();
        return voters.size() - 1 - restoringCount <= voters.size() / 2;
    }

    private void checkLeader(RaftStatus old) {
        if (world.leader().isEmpty()) {
            throw new BrokenPromise("a killed leader is replaced at once", "no member leads half an"
                    + " election timeout after member " + old.memberId() + " in term "
                    + old.term());
        }
        world.marks().see(RarePoints.Point.KILLED_LEADER_REPLACED);
    }

    private void checkAnswers(RaftStatus old, Set<Long> waiting) {
        for (long number : waiting) {
            ServerProcess process = open.get(number);
            if (process != null) {
                throw new BrokenPromise("a lost write ends early", "member " + process.id()
                        + " has not answered write " + number + " from term " + old.term());
            }
        }
    }
}
