// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupLimits;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.internal.GroupInternals;
import io.jangada.raftnode.internal.TestHooks;
import io.jangada.raftnode.status.internal.DirectoryProbe;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The members of one group on {@link VirtualHosts}. For one thread. */
final class VirtualGroup<R, S> {
    private static final GroupLimits LIMITS = GroupLimits.DEFAULT
            .withProposalBytesMax(VirtualHosts.COMMAND_BYTES_MAX);

    private final long number;
    private final TestStates<R, S> states;
    private final UnaryOperator<GroupConfig.Builder> options;
    private final Map<Long, Running<R, S>> running = new TreeMap<>();
    /** By member, the ID of the directory on which it first started the group. */
    private final Map<Long, Integer> firstDirectories = new TreeMap<>();
    private final StateHistory history;
    /** The mistakes that showed when a member ended. The next waiting call throws the first one. */
    private final List<AssertionError> mistakes = new ArrayList<>();
    private final GroupSaves saves = new GroupSaves();
    /** Null until the last check of the running members. */
    private @Nullable NewInstances<S> successors;
    private @Nullable AssertionError closeFailure;
    private boolean checksSaves = true;

    record Running<R, S>(RaftNode<R> node, S state, StateMachine<R> machine, SaveChecks saves) {}

    VirtualGroup(long number, LongFunction<S> states, Function<S, StateMachine<R>> machines,
            UnaryOperator<GroupConfig.Builder> options) {
        this.number = number;
        this.states = new TestStates<>(states, machines);
        this.options = options;
        history = new StateHistory(number);
    }

    long number() {
        return number;
    }

    void start(RaftHost host, List<Member> founders) {
        Member self = new Member(host.memberId(), List.of());
        GroupConfig.Builder config = founders.contains(self)
                ? GroupConfig.builder(number, GroupStart.NEW, founders)
                : GroupConfig.builder(number, GroupStart.JOIN,
                        Stream.concat(founders.stream(), Stream.of(self)).toList());
        S state = states.create(self.id());
        StateMachine<R> machine = states.machine(state);
        TestHooks.assumeNoData(machine);
        try {
            RaftNode<R> node = host.start(options.apply(config.limits(LIMITS)).build(), machine);
            maybeWaiveFounders(self.id(), GroupInternals.of(node));
            running.put(self.id(),
                    new Running<>(node, state, machine, new SaveChecks(node, saves)));
        } catch (IOException refused) {
            throw new UncheckedIOException("member " + self.id() + " failed to start", refused);
        }
    }

    /* A test may crash or isolate a founder before the others have heard from it. A wiped member waits, as it does in production. */
    private void maybeWaiveFounders(long member, GroupInternals node) {
        if (firstDirectories.computeIfAbsent(member, _ -> node.directoryId()) == node
                .directoryId()) {
            node.waiveMissingFounders();
        }
    }

    /** Records that the process of {@code member} has ended. */
    void end(long member) {
        Running<R, S> gone = running.remove(member);
        if (gone != null) {
            CompletableFuture<?> _ = gone.node().stop();
            gone.saves().end().ifPresent(mistakes::add);
            maybeClose(gone);
        }
        history.forget(member);
    }

    private void maybeClose(Running<R, S> gone) {
        try {
            if (states.closes()) {
                TestHooks.probeDirectory(gone.machine())
                        .ifPresent(state -> state.awaitSave(VirtualHosts.WAIT_MAX));
                states.close(gone.state());
            }
        } catch (AssertionError failed) {
            closeFailure = failed;
        }
    }

    void closeStates() {
        states.beginClosing();
    }

    Running<R, S> running(long member) {
        Running<R, S> one = running.get(member);
        if (one == null) {
            throw new IllegalArgumentException("member " + member + " is not running");
        }
        return one;
    }

    List<RaftNode<R>> nodes() {
        return running.values().stream().map(Running::node).toList();
    }

    /** Whether all members have applied the same entries. */
    boolean isLevel() {
        return nodes().stream().map(node -> node.status().applied()).distinct().count() <= 1;
    }

    void stopComparing() {
        history.stop();
    }

    void stopCheckingSaves() {
        checksSaves = false;
        mistakes.clear();
        running.values().forEach(member -> member.saves().stop());
        saves.stop();
        if (successors != null) {
            successors.discard();
            successors = null;
        }
    }

    /** Throws the first finding of the {@link SaveChecks} or the {@link StateHistory}. */
    void check(boolean isLast) {
        try {
            if (!mistakes.isEmpty()) {
                throw mistakes.getFirst();
            }
            if (checksSaves) {
                running.values().forEach(member -> member.saves().maybeSave());
            }
            running.values()
                    .forEach(member -> history.check(member.node(), member.machine(), isLast));
            if (checksSaves && isLast) {
                running.values().forEach(member -> member.saves().rehearse(!history.isOver()));
                successors = new NewInstances<>(states, saveNewest().orElse(null));
            }
        } catch (AssertionError finding) {
            stopCheckingSaves(); // Further findings would follow from this one.
            history.stop();
            throw finding;
        }
    }

    private Optional<DirectoryProbe.Sample> saveNewest() {
        return running.values().stream()
                .sorted(Comparator.comparingLong(member -> -member.node().status().applied()))
                .map(member -> member.saves().saveLast()).flatMap(Optional::stream).findFirst();
    }

    /** The last check, once all members have stopped. */
    void checkStopped() {
        AssertionError unclosed = closeFailure;
        closeFailure = null;
        if (unclosed != null) {
            throw unclosed;
        }
        if (!checksSaves) {
            return;
        }
        NewInstances<S> instances = successors == null
                ? new NewInstances<>(states, null)
                : successors;
        successors = null;
        try (instances) {
            saves.check(instances);
        } catch (IOException mistake) {
            throw new AssertionError(
                    "in group " + number
                            + ", the DirectoryState implementation breaks its contract: "
                            + mistake.getMessage(),
                    mistake);
        }
    }
}
