// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.ChangeResult;
import io.jangada.raftnode.Consistency;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupExport;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.HostedGroup;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.QueryResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.RaftMetrics;
import io.jangada.raftnode.RaftNode;
import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.RaftStatus;
import io.jangada.raftnode.RecoveryPlan;
import io.jangada.raftnode.ResultCodec;
import io.jangada.raftnode.Session;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.SessionCall;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.SessionOpening;
import io.jangada.raftnode.SessionResult;
import io.jangada.raftnode.SessionStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples of docs/library/embedding.md, on a real disk and real sockets. */
class EmbeddingTutorialTest {

    /** Stock by article; a command is an article and by how much its stock changes. */
    static final class Stock implements MemoryState<Integer> {
        private final Map<String, Integer> articles = new TreeMap<>();

        @Override
        public Integer apply(Bytes command) {
            String[] words = command.toUtf8().split(" ", 2);
            return articles.merge(words[0], Integer.parseInt(words[1]), Integer::sum);
        }

        int of(String article) {
            return articles.getOrDefault(article, 0);
        }

        @Override
        public Bytes save() {
            StringBuilder lines = new StringBuilder();
            articles.forEach((article, count) -> lines.append(article).append(' ')
                    .append(count).append('\n'));
            return Bytes.utf8(lines.toString());
        }

        @Override
        public void load(Bytes saved) {
            articles.clear();
            saved.toUtf8().lines().forEach(line -> apply(Bytes.utf8(line)));
        }
    }

    /** Counts the applied proposals and the forces of the log. */
    static final class Counted implements RaftMetrics {
        final LongAdder applied = new LongAdder();
        final LongAdder forces = new LongAdder();

        @Override
        public void proposalEnded(long group, ProposalEnd end, Duration latency) {
            if (end == ProposalEnd.APPLIED) {
                applied.increment();
            }
        }

        @Override
        public void walForced(Duration duration) {
            forces.increment();
        }
    }

    /** Ends the process when a group fails. */
    static RaftObserver ending(IntConsumer exit) {
        return new RaftObserver() {
            @Override
            public void stopped(Optional<Throwable> failure) {
                if (failure.isPresent()) {
                    exit.accept(1);
                }
            }
        };
    }

    /** Answers a command that fails, instead of stopping the group. */
    record Careful(Stock stock) implements MemoryState<Optional<Integer>> {
        @Override
        public Optional<Integer> apply(Bytes command) {
            try {
                return Optional.of(stock.apply(command));
            } catch (RuntimeException _) {
                return Optional.empty();
            }
        }

        @Override
        public Bytes save() {
            return stock.save();
        }

        @Override
        public void load(Bytes saved) {
            stock.load(saved);
        }
    }

    @TempDir
    @SuppressWarnings("NullAway.Init")
    private Path directory;

    private final List<RaftHost> hosts = new ArrayList<>();
    private final Counted counted = new Counted();

    @AfterEach
    void close() {
        hosts.forEach(RaftHost::close);
    }

    private RaftHost open(long id) throws IOException {
        RaftHost host = RaftHost.builder(7, id, directory.resolve("member" + id))
                .listen(List.of(new HostPort("127.0.0.1", 0)))
                .metrics(counted)
                .open();
        hosts.add(host);
        return host;
    }

    private List<Member> openThree() throws IOException {
        for (long id = 1; id <= 3; id++) {
            open(id);
        }
        return hosts.stream().map(host -> new Member(host.memberId(), host.boundAddresses()))
                .toList();
    }

    static String tell(ProposalResult<Integer> result) {
        return switch (result) {
            case ProposalResult.Applied<Integer> applied -> "now " + applied.result();
            case ProposalResult.Refused<Integer> refused when refused.retry() ->
                "certainly not applied, try again";
            case ProposalResult.Refused<Integer> refused ->
                "certainly not applied: " + refused.reason();
            case ProposalResult.Unknown<Integer> _ -> "may have been applied, or be applied later";
        };
    }

    @Test
    void aNewGroupIsDeclaredOnceAndRestartsFromItsStoredConfiguration() throws Exception {
        List<Member> members = openThree();
        List<RaftNode<Integer>> nodes = new ArrayList<>();
        GroupConfig config = GroupConfig.builder(2, GroupStart.NEW, members).build();
        for (RaftHost host : hosts) {
            host.declareNew(config.group());
            nodes.add(host.start(config, new MemoryStateMachine<>(new Stock())));
        }
        assertThat(tell(nodes.getFirst().propose(Bytes.utf8("pears 2")).join())).isEqualTo("now 2");

        RaftHost host = hosts.getFirst();
        host.stop(config.group()).join();
        for (HostedGroup stored : host.groups()) {
            host.start(stored.config().build(), new MemoryStateMachine<>(new Stock()));
        }
        assertThat(host.status().groups()).isEqualTo(1);
    }

    @Test
    void proposalsReadsAndMembership() throws Exception {
        List<Member> members = openThree();
        GroupConfig group = GroupConfig.builder(1, GroupStart.NEW, members).build();
        List<Stock> stocks = new ArrayList<>();
        List<RaftNode<Integer>> nodes = new ArrayList<>();
        for (RaftHost host : hosts) {
            Stock stock = new Stock();
            stocks.add(stock);
            nodes.add(host.start(group, new MemoryStateMachine<>(stock)));
        }
        RaftNode<Integer> node = nodes.get(0);
        Stock stock = stocks.get(0);

        CompletableFuture<String> told = node.propose(Bytes.utf8("apples 5"))
                .thenApply(result -> tell(result));
        assertThat(told.join()).isEqualTo("now 5");

        ProposalResult<Integer> written = node.propose(Bytes.utf8("apples -2")).join();
        long index = written instanceof ProposalResult.Applied<Integer> applied
                ? applied.id().index()
                : 0;

        QueryResult<Integer> latest = node
                .read(Consistency.LINEARIZABLE, () -> stock.of("apples")).join();
        QueryResult<Integer> own = node
                .read(Consistency.atLeast(index), () -> stock.of("apples")).join();
        QueryResult<Integer> recent = node
                .read(Consistency.within(Duration.ofSeconds(1)), () -> stock.of("apples")).join();
        assertThat(List.of(latest, own, recent)).allSatisfy(
                result -> assertThat(result).isInstanceOfSatisfying(QueryResult.Answered.class,
                        answered -> assertThat(answered.value()).isEqualTo(3)));

        runsOnVirtualThreadsAndEventLoops(node);
        membersComeAndGo(nodes);
        assertThat(counted.applied.sum()).isGreaterThanOrEqualTo(100);
        assertThat(counted.forces.sum()).isPositive();
    }

    private static void runsOnVirtualThreadsAndEventLoops(RaftNode<Integer> node)
            throws Exception {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<String>> all = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                all.add(threads.submit(() -> tell(node.propose(Bytes.utf8("pears 1")).join())));
            }
            for (Future<String> one : all) {
                assertThat(one.get()).startsWith("now ");
            }
        }

        try (ExecutorService loop = Executors.newSingleThreadExecutor()) {
            LinkedBlockingQueue<String> answers = new LinkedBlockingQueue<>();
            CompletableFuture<Void> done = node.propose(Bytes.utf8("pears 1"))
                    .thenAcceptAsync(result -> answers.add(tell(result)), loop);
            done.join();
            assertThat(answers).containsExactly("now 101");
        }
    }

    private void membersComeAndGo(List<RaftNode<Integer>> nodes)
            throws Exception {
        RaftHost fourth = open(4);
        Member member = new Member(4, fourth.boundAddresses());
        nodes.add(fourth.start(GroupConfig.builder(1, GroupStart.JOIN, List.of(member)).build(),
                new MemoryStateMachine<>(new Stock())));

        RaftNode<Integer> leader = nodes.stream().filter(node -> node.status().isLeader())
                .findFirst().orElseThrow();
        List<Long> leaders = new ArrayList<>();
        leader.addObserver(new RaftObserver() {
            @Override
            public void leaderChanged(long id, long term) {
                leaders.add(id);
            }
        });
        ChangeResult added = leader.membership().addVoter(member, Duration.ofSeconds(30)).join();
        ChangeResult removed = leader.membership().remove(leader.status().memberId()).join();
        assertThat(added).isInstanceOf(ChangeResult.Done.class);
        assertThat(removed).isInstanceOf(ChangeResult.Done.class);
        assertThat(leaders).first().isEqualTo(leader.status().memberId());
    }

    /** Results as text. */
    static final class Numbers implements ResultCodec<Integer> {
        @Override
        public Bytes encode(Integer result) {
            return Bytes.utf8(result.toString());
        }

        @Override
        public Integer decode(Bytes encoded) {
            return Integer.valueOf(encoded.toUtf8());
        }
    }

    @Test
    void sessionsApplyOnce() throws Exception {
        GroupConfig group = GroupConfig.builder(1, GroupStart.NEW, openThree()).build();
        List<RaftNode<SessionAnswer<Integer>>> nodes = new ArrayList<>();
        for (RaftHost host : hosts) {
            nodes.add(host.start(group, new SessionStateMachine<>(
                    new MemoryStateMachine<>(new Stock()), new Numbers(),
                    SessionLimits.DEFAULT)));
        }

        SessionOpening<Integer> opening = Session.open(nodes.get(0)).join();
        if (opening instanceof SessionOpening.Opened<Integer> opened) {
            SessionCall<Integer> call = opened.session().call(Bytes.utf8("apples 5"));
            SessionResult<Integer> result = call.propose().join();
            for (int i = 1; result instanceof SessionResult.Unknown && i < nodes.size(); i++) {
                result = call.propose(nodes.get(i)).join();
            }
            assertThat(result).isEqualTo(new SessionResult.Applied<>(5));
        } else {
            throw new AssertionError(opening);
        }

        ProposalResult<SessionAnswer<Integer>> plain = nodes.get(0)
                .propose(Bytes.utf8("apples 1")).join();
        assertThat(plain).isInstanceOfSatisfying(ProposalResult.Applied.class,
                applied -> assertThat(applied.result())
                        .isEqualTo(new SessionAnswer.Answered<>(6)));

        RaftNode<SessionAnswer<Integer>> node = nodes.get(1);
        ProposalResult<Integer> once = Session
                .callOnce(node, Bytes.utf8("apples 5"), Duration.ofSeconds(30)).join();
        assertThat(tell(once)).isEqualTo("now 11");
    }

    @Test
    void aSurvivorBeginsANewGroupThatOldMembersCannotDisturb() throws Exception {
        GroupConfig group = GroupConfig.builder(1, GroupStart.NEW, openThree()).build();
        List<RaftNode<Integer>> nodes = new ArrayList<>();
        for (RaftHost host : hosts) {
            nodes.add(host.start(group, new MemoryStateMachine<>(new Stock())));
        }
        RaftNode<Integer> survivor = nodes.get(0);
        assertThat(tell(survivor.propose(Bytes.utf8("apples 5")).join())).isEqualTo("now 5");
        hosts.get(1).close();
        hosts.get(2).close();

        Path file = directory.resolve("stock.export");
        GroupExport export = survivor.export(file).join();
        hosts.get(0).close();

        RaftHost first = RaftHost.builder(8, 1, directory.resolve("new1"))
                .listen(List.of(new HostPort("127.0.0.1", 0)))
                .open();
        Member alone = new Member(1, first.boundAddresses());
        RaftNode<Integer> node = first.startFrom(file,
                GroupConfig.builder(1, GroupStart.NEW, List.of(alone)).build(),
                new MemoryStateMachine<>(new Stock()));
        hosts.add(first);
        assertThat(node.status().applied()).isGreaterThan(export.last().index());
        assertThat(tell(node.propose(Bytes.utf8("apples 1")).join())).isEqualTo("now 6");

        RaftHost second = RaftHost.builder(8, 2, directory.resolve("new2"))
                .listen(List.of(new HostPort("127.0.0.1", 0))).open();
        hosts.add(second);
        Member added = new Member(2, second.boundAddresses());
        RaftNode<Integer> joined = second.start(
                GroupConfig.builder(1, GroupStart.JOIN, List.of(alone, added)).build(),
                new MemoryStateMachine<>(new Stock()));
        assertThat(node.membership().addVoter(added, Duration.ofSeconds(30)).join())
                .isInstanceOf(ChangeResult.Done.class);
        oldMembersReturnAndWrite(alone);
        assertThat(tell(joined.propose(Bytes.utf8("apples 1")).join())).isEqualTo("now 7");
        assertThat(node.status().confState().voters()).containsExactly(1L, 2L);
    }

    @Test
    @Tag("thorough")
    void oneSurvivorRecoversItsGroupInPlace() throws IOException {
        GroupConfig config = GroupConfig.builder(1, GroupStart.NEW, openThree()).build();
        RaftHost host = hosts.getFirst();
        RaftNode<Integer> node = host.start(config, new MemoryStateMachine<>(new Stock()));
        for (RaftHost other : hosts.subList(1, 3)) {
            other.start(config, new MemoryStateMachine<>(new Stock()));
        }
        assertThat(tell(node.propose(Bytes.utf8("apples 5")).join())).isEqualTo("now 5");
        hosts.subList(1, 3).forEach(RaftHost::close);

        RecoveryPlan plan = node.planRecovery().join();
        host.stop(plan.group()).join();
        host.recover(plan);
        node = host.start(config, new MemoryStateMachine<>(new Stock()));

        assertThat(tell(node.propose(Bytes.utf8("apples 1")).join())).isEqualTo("now 6");
    }

    /**
     * The two old members are a majority of the old group, and mistake {@code first} for its third
     * member.
     */
    private void oldMembersReturnAndWrite(Member first) throws IOException {
        RaftHost second = open(2);
        RaftHost third = open(3);
        GroupConfig group = GroupConfig.builder(1, GroupStart.NEW, List.of(first,
                new Member(2, second.boundAddresses()), new Member(3, third.boundAddresses())))
                .build();
        second.start(group, new MemoryStateMachine<>(new Stock()));
        RaftNode<Integer> old = third.start(group, new MemoryStateMachine<>(new Stock()));
        assertThat(tell(old.propose(Bytes.utf8("pears 100")).join())).isEqualTo("now 100");
    }

    @Test
    void aCommandThatFailsStopsTheGroupUntilItIsSkipped() throws Exception {
        List<Member> members = List.of(new Member(1, List.of()));
        GroupConfig group = GroupConfig.builder(1, GroupStart.NEW, members).build();
        CompletableFuture<Integer> exited = new CompletableFuture<>();
        RaftHost host = open(1);
        RaftNode<Integer> node = host.start(group, new MemoryStateMachine<>(new Stock()));
        node.addObserver(ending(exited::complete));
        assertThat(tell(node.propose(Bytes.utf8("pears many")).join())).startsWith("may have");
        assertThat(exited.join()).isEqualTo(1);
        RaftStatus last = node.status();
        host.close();

        long term = last.term();
        long index = last.commit();
        GroupConfig repaired = GroupConfig.builder(1, GroupStart.NEW, members)
                .skippedEntries(Set.of(new EntryId(term, index)))
                .build();
        RaftNode<Integer> again = open(1).start(repaired, new MemoryStateMachine<>(new Stock()));
        again.addObserver(ending(_ -> {}));
        assertThat(tell(again.propose(Bytes.utf8("pears 2")).join())).isEqualTo("now 2");
    }

    @Test
    void aCarefulStateAnswersWhatItCannotApply() {
        Careful careful = new Careful(new Stock());
        assertThat(careful.apply(Bytes.utf8("pears many"))).isEmpty();
        careful.load(Bytes.utf8("pears 2\n"));
        assertThat(careful.apply(Bytes.utf8("pears 2"))).contains(4);
        assertThat(careful.save()).isEqualTo(Bytes.utf8("pears 4\n"));
    }

    @Test
    void aNewCommandWaitsUntilAllMembersKnowItsVersion() throws Exception {
        List<Member> members = List.of(new Member(1, List.of()));
        RaftNode<Integer> node = open(1).start(
                GroupConfig.builder(1, GroupStart.NEW, members).build(),
                new MemoryStateMachine<>(new Stock()));
        CompletableFuture<ProposalResult<Integer>> early = node.propose(Bytes.utf8("pears 1"), 2);
        CompletableFuture<Boolean> known = node.whenAllKnow(2);
        assertThat(tell(early.join())).isEqualTo("certainly not applied, try again");
        assertThat(known).isNotDone();
    }
}
