// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.creation;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AskResult;
import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.peers.FormerGroups;
import io.jangada.raftnode.peers.Peers;
import io.jangada.raftnode.peers.Questions;
import io.jangada.raftnode.protocol.internal.Generations;
import io.jangada.raftnode.protocol.internal.GroupHistory;
import io.jangada.raftnode.protocol.internal.PeerMessage;
import io.jangada.raftnode.protocol.internal.Run;
import io.jangada.raftnode.repair.Fence;
import io.jangada.raftnode.repair.MemberFile;
import io.jangada.raftnode.repair.MixedVolumes;
import io.jangada.raftnode.repair.VotingRight;
import io.jangada.raftnode.state.Group;
import io.jangada.raftnode.state.Groups;
import io.jangada.raftnode.status.internal.Declaration;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.wal.SnapshotMark;
import io.jangada.wal.internal.Framing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Lets an operator declare a running group new, so that founders on hosts with a loss vote without a repair (ADR 38). No host can prove
 * that a group is new, but any host may refute it. So all known hosts must answer, and none may have {@link LeaderEvidence}.
 *
 * <p>Immutable. No method blocks. A refusal fails the future with an {@link IllegalStateException}.
 */
public record NewGroups(GroupData data, MemberFile memberFile, FormerGroups formerGroups,
        Peers peers,
        Questions questions, Groups<Founder> started, EventLoop nodeLoop, Executor fileWork) {

    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(3);
    private static final Bytes ACCEPTED = new FieldWriter().flag(true).toBytes();

    /** This host's member of a group that has started. It {@code isOpen} if the peers may send it messages. */
    public record Founder(Group group, RaftStatus status, boolean isOpen, Fence fence,
            VotingRight votingRight) {}

    /** Asks all known hosts, and changes nothing. */
    public CompletableFuture<Declaration> plan(long group) {
        int generation = generation(group);
        return survey(group, generation).thenApply(answers -> judge(group, generation, answers));
    }

    /** Plans again, and tells the waiting founders if the plan still has the ID {@code confirmed}. */
    public CompletableFuture<Declaration> declare(long group, String confirmed) {
        int generation = generation(group);
        return survey(group, generation).thenCompose(answers -> {
            Declaration plan = judge(group, generation, answers);
            if (!plan.id().equals(confirmed)) {
                throw refusal(group, "the plan " + confirmed
                        + " is outdated, mistyped or for a different group: run the command without --confirm to get a new plan");
            }
            return tellFounders(group, answers).thenApply(_ -> plan);
        });
    }

    private int generation(long group) {
        return Generations.of(data.stored(group).hardState().term());
    }

    private CompletableFuture<Map<Long, GroupHistory>> survey(long group, int generation) {
        return new HistorySurvey(route -> history(group, generation, route))
                .beginAt(data.memberId());
    }

    private static Declaration judge(long group, int generation, Map<Long, GroupHistory> answers) {
        answers.forEach((id, history) -> {
            if (!history.evidence().isEmpty()) {
                throw refusal(group, "the group may have had a leader, because host "
                        + Long.toHexString(id) + " " + history.evidence());
            }
        });
        List<Long> silent = answers.values().stream().flatMap(one -> one.known().stream())
                .filter(id -> !answers.containsKey(id)).distinct().sorted().toList();
        if (!silent.isEmpty()) {
            throw refusal(group,
                    "hosts " + hex(silent) + " did not respond, and may have the group's data."
                            + " Start those hosts, and upgrade any that run a release older than 0.7.0. If a host is"
                            + " permanently lost, and only then, remove it from all groups");
        }
        return new Declaration(planId(group, generation, answers), generation,
                founders(group, answers), ids(answers, GroupHistory::waits),
                List.copyOf(answers.keySet()));
    }

    /* Founders with different lists could elect two leaders. */
    private static List<Long> founders(long group, Map<Long, GroupHistory> answers) {
        Map<Long, GroupHistory> begun = new TreeMap<>(answers);
        begun.values().removeIf(one -> one.founders().isEmpty());
        if (begun.values().stream().map(NewGroups::describeStart).distinct().count() > 1) {
            throw refusal(group, begun.entrySet().stream()
                    .map(one -> "host " + Long.toHexString(one.getKey()) + " has "
                            + describeStart(one.getValue()))
                    .collect(Collectors.joining("; ",
                            "its initial members were started with different configurations: ",
                            "")));
        }
        return begun.values().stream().map(GroupHistory::founders).findFirst().orElse(List.of());
    }

    private static String describeStart(GroupHistory history) {
        return Generations.describe(Generations.range(history.first().term()))
                + " with initial members " + hex(history.founders());
    }

    private static String planId(long group, int generation, Map<Long, GroupHistory> answers) {
        FieldWriter out = new FieldWriter().int64(group).int32(generation);
        out.map(answers, history -> history.run().write(out.list(history.founders(), out::int64)));
        return "%08x".formatted(Framing.checksum(out.toBytes().asByteBuffer()));
    }

    private CompletableFuture<Void> tellFounders(long group, Map<Long, GroupHistory> answers) {
        Map<Long, CompletableFuture<Bytes>> told = new TreeMap<>();
        answers.forEach((id, history) -> {
            if (history.waits()) {
                told.put(id, id == data.memberId()
                        ? accept(group, history.first(), history.run())
                        : ask(id, number -> new PeerMessage.DeclaredNew(number, group,
                                history.first(), history.run())));
            }
        });
        return CompletableFuture.allOf(told.values().toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> {
                    List<Long> missed = ids(told, answer -> !answer.join().equals(ACCEPTED));
                    if (!missed.isEmpty()) {
                        throw new IllegalStateException("initial members " + hex(missed)
                                + " did not confirm that they accepted the declare-new command. If group "
                                + group + " elects no leader, run declare-new again");
                    }
                });
    }

    /** Answers or relays a {@link PeerMessage.HistoryWanted}. */
    public CompletableFuture<Bytes> history(long group, int generation, List<Long> route) {
        return route.isEmpty()
                ? CompletableFuture.supplyAsync(() -> ownHistory(group, generation).encode(),
                        fileWork)
                : ask(route.getFirst(), number -> new PeerMessage.HistoryWanted(number, group,
                        generation, route.subList(1, route.size())));
    }

    private GroupHistory ownHistory(long group, int generation) {
        SnapshotMark first = data.stored(group).mark();
        Set<Long> known = new TreeSet<>(peers.all());
        known.addAll(peers.book().ids()); // The members of groups that have not started.
        known.remove(data.memberId());
        Founder own = started.get(group);
        var evidence = new LeaderEvidence(data, formerGroups, group, generation,
                own != null && !own.group().config().preVote());
        return new GroupHistory(memberFile.saved().run(),
                evidence.find().orElse(""), first.id(),
                first.confState().voters().stream().sorted().toList(),
                own != null && waits(own, first.id()), known,
                known.stream().filter(peers::isConnected).collect(Collectors.toSet()));
    }

    /**
     * Answers a {@link PeerMessage.DeclaredNew}. It may arrive after the group has run and this host has lost another disk, so it names the
     * run. If a leader has appeared since the survey, the member leaves its repair to that leader.
     */
    public CompletableFuture<Bytes> accept(long group, EntryId first, Run run) {
        return maybeTieVolumes(group, run).thenApplyAsync(_ -> {
            Founder own = started.get(group);
            if (own == null || own.group().isStopped()
                    || !run.equals(memberFile.saved().run())) {
                return Bytes.EMPTY;
            }
            if (waits(own, first)) {
                data.lossScope().declareNew(group);
                own.votingRight().declaredNew();
            }
            return ACCEPTED;
        }, nodeLoop).thenCompose(this::onceDurable);
    }

    private CompletableFuture<Void> maybeTieVolumes(long group, Run run) {
        MixedVolumes volumes = data.lossScope().volumes();
        if (!volumes.differ() || started.get(group) == null
                || !run.equals(memberFile.saved().run())) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.runAsync(() -> {
            try {
                volumes.tie();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }, fileWork);
    }

    /* A crash must not bring the loss back after the operator has seen a success. */
    private CompletableFuture<Bytes> onceDurable(Bytes answer) {
        CompletableFuture<Bytes> durable = new CompletableFuture<>();
        memberFile.afterSave(() -> durable.complete(answer));
        nodeLoop.schedule(() -> durable.complete(Bytes.EMPTY), ANSWER_WITHIN.toNanos());
        return durable;
    }

    private boolean waits(Founder own, EntryId first) {
        RaftStatus status = own.status();
        return own.isOpen() && !status.stopped() && memberFile.has(own.group().id())
                && status.leader() == 0 && status.last().equals(first) && first.index() > 0
                && !Generations.isPastStart(first) && own.fence().isOwn(first.term());
    }

    private CompletableFuture<Bytes> ask(long peer, LongFunction<PeerMessage> question) {
        if (!peers.isAccepted(peer)) {
            return CompletableFuture.completedFuture(Bytes.EMPTY);
        }
        return questions.ask(peer, question, ANSWER_WITHIN).thenApply(
                result -> result instanceof AskResult.Answered(Bytes body) ? body : Bytes.EMPTY);
    }

    private static <T> List<Long> ids(Map<Long, T> byHost, Predicate<T> condition) {
        return byHost.entrySet().stream().filter(one -> condition.test(one.getValue()))
                .map(Map.Entry::getKey).toList();
    }

    private static List<String> hex(List<Long> ids) {
        return ids.stream().map(Long::toHexString).toList();
    }

    private static IllegalStateException refusal(long group, String why) {
        return new IllegalStateException(
                "cannot declare that group " + group + " has never run: " + why);
    }
}
