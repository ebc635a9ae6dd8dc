// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.client.RaftClient;
import io.jangada.client.service.AdminAccess;
import io.jangada.client.service.ClientService;
import io.jangada.harness.Polling;
import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.MemoryState;
import io.jangada.raftnode.MemoryStateMachine;
import io.jangada.raftnode.ProposalResult;
import io.jangada.raftnode.RaftHost;
import io.jangada.wal.WalConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator takes a group through the loss of its majority with {@code jangada groups}, and follows the advice. */
@Tag("thorough")
class GroupsOutageTest {
    private final Map<Long, RaftHost> hosts = new ConcurrentHashMap<>();
    private final Map<Long, ClientService> services = new ConcurrentHashMap<>();
    private final Map<Long, LastWord> states = new ConcurrentHashMap<>();
    private final List<HostPort> seeds = new ArrayList<>();
    @TempDir
    private Path folder;

    private static final class LastWord implements MemoryState<Bytes> {
        private volatile Bytes word = Bytes.EMPTY;

        @Override
        public Bytes apply(Bytes command) {
            load(command);
            return command;
        }

        @Override
        public Bytes save() {
            return word;
        }

        @Override
        public void load(Bytes saved) {
            word = saved;
        }
    }

    @AfterEach
    void close() {
        services.values().forEach(ClientService::close);
        hosts.values().forEach(host -> host.closeAsync().join());
    }

    @Test
    void onlyTheCurrentPlanIsCarriedOutAndTheAdviceKeepsTheWrites() throws IOException {
        begin(AdminAccess.loopback().withExportDirectory(folder));
        await("recover 5", "cannot be recovered while");
        host(2).stop(5).join();
        assertThat(run(0, "list -w json")).contains("\"leader\":null", "voter-missing",
                "no-majority", "\"survives\":0");
        assertThat(run(0, "show 5")).contains(address(2),
                "no majority without the voters [2]");
        String outdated = plan();

        start(2, GroupStart.NEW);
        write("kept");
        await("recover 5 --confirm " + outdated, "cannot be recovered while");
        host(2).stop(5).join();
        String plan = plan();
        assertThat(run(1, "recover 5 --confirm " + outdated)).contains("is outdated");
        assertThat(host(1).node(5).orElseThrow().status().stopped()).isFalse();

        assertThat(run(0, "recover 5 --confirm " + plan))
                .contains("restart the application that hosts member 1");
        assertThat(run(0, "recover 5 -w json --confirm " + plan)).contains("\"serves\":false");
        assertThat(run(1, "recover 5")).contains("has stopped on member 2");
        start(1, GroupStart.NEW);
        awaitService(plan);
        assertThat(run(0, "list")).contains("generations-differ", "ALARM for group 5");

        start(2, GroupStart.NEW);
        await("show 5", "another member has recovered");
        run(0, "export 5 old --member 2");
        host(2).stop(5).join();
        host(2).destroy(5);
        start(2, GroupStart.JOIN);
        assertThat(run(0, "list")).doesNotContain("ALARM");
        run(0, "add 5 2 " + address(2));
        await("list -w json", "\"problems\":[]");
        awaitWord("kept");
        assertThat(folder.resolve("old")).isNotEmptyFile();
    }

    @Test
    void programStartsTheRecoveredGroupAndAFailedStartCanBeRetried() throws IOException {
        AtomicBoolean fails = new AtomicBoolean(true);
        CompletableFuture<String> confirmed = new CompletableFuture<>();
        CompletableFuture<Throwable> overlapping = new CompletableFuture<>();
        begin(AdminAccess.loopback().withRestart(group -> {
            if (fails.getAndSet(false)) {
                try (RaftClient second = RaftClient.builder(7, List.of(service(1))).open()) {
                    overlapping.complete(
                            catchThrowable(() -> second.admin().recover(group, confirmed.join())));
                }
                throw new IOException("the store is locked");
            }
            start(1, GroupStart.NEW);
        }));
        host(2).stop(5).join();
        confirmed.complete(plan());

        assertThat(run(1, "recover 5 --confirm " + confirmed.join())).contains("is recovered, but",
                "the store is locked");
        assertThat(overlapping.join()).hasMessageContaining("still busy");
        awaitService(confirmed.join());
        awaitWord("first");
    }

    /** The operator has no access to host 2, whose directory has the mark of an earlier loss. */
    @Test
    void operatorDeclaresAWaitingGroupNewThroughOneHost() throws IOException {
        markLossOfSecondHost();
        open(AdminAccess.loopback());
        start(1, GroupStart.NEW);
        start(2, GroupStart.NEW);
        await("show 5", "jangada groups declare-new 5");
        assertThat(run(1, "declare-new 6")).contains("no known host has started group 6");
        requireNonNull(services.get(2L)).close();
        assertThat(run(1, "declare-new 5"))
                .contains("a host that did not respond may have data of the group");
        seeds.remove(service(2));

        String plan = planId(await("declare-new 5", "Members [2] would start to vote"));
        assertThat(run(1, "declare-new 5 --confirm yes")).contains("is not a valid plan ID");
        assertThat(run(1, "declare-new 5 --confirm 00000000")).contains("mistyped");
        assertThat(host(2).node(5).orElseThrow().status().votes()).isFalse();
        await("declare-new 5 -w json --confirm " + plan,
                "\"waiting\":[\"2\"],\"hosts\":[\"1\",\"2\"]");

        write("first");
        assertThat(run(1, "declare-new 5")).contains("host 1 has log entries");
    }

    @Test
    void hostThatOnlyTheOperatorKnowsRefutesThatAGroupIsNew() throws IOException {
        markLossOfSecondHost();
        open(AdminAccess.loopback());
        host(1).start(alone(1), new MemoryStateMachine<>(new LastWord()));
        write("first");
        host(1).stop(5).join();
        host(1).destroy(5);
        host(2).start(alone(2), new MemoryStateMachine<>(new LastWord()));

        assertThat(run(1, "declare-new 5")).contains("host 1 has seen an election");
    }

    private void begin(AdminAccess access) throws IOException {
        open(access);
        start(1, GroupStart.NEW);
        start(2, GroupStart.NEW);
        write("first");
        await("list -w json", "\"problems\":[]");
    }

    private void markLossOfSecondHost() throws IOException {
        Files.createFile(Files.createDirectories(folder.resolve("host2/wal")).resolve("lost-data"));
    }

    private void open(AdminAccess access) throws IOException {
        HostPort anyPort = new HostPort("127.0.0.1", 0);
        for (long id = 1; id <= 2; id++) {
            hosts.put(id, RaftHost.builder(7, id, folder.resolve("host" + id))
                    .wal(new WalConfig(1 << 20, 64 << 20, 64 << 20)).listen(List.of(anyPort))
                    .open());
            services.put(id, ClientService.builder(host(id), anyPort).admin(access)
                    .addresses(member -> service(member.id())).open());
            seeds.add(service(id));
        }
    }

    /* The timeouts are short, because each plan waits for them. */
    private void start(long id, GroupStart how) throws IOException {
        LastWord state = new LastWord();
        states.put(id, state);
        host(id).start(GroupConfig
                .builder(5, how, List.of(Member.of(1, address(1)), Member.of(2, address(2))))
                .tick(Duration.ofMillis(20)).proposalTimeout(Duration.ofMillis(400)).build(),
                new MemoryStateMachine<>(state));
    }

    private GroupConfig alone(long id) {
        return GroupConfig.builder(5, GroupStart.NEW, List.of(Member.of(id, address(id)))).build();
    }

    private void write(String word) {
        Polling.until(() -> "a write", Polling.PATIENCE,
                () -> host(1).node(5).orElseThrow().propose(Bytes.utf8(word))
                        .join() instanceof ProposalResult.Applied);
        awaitWord(word);
    }

    private void awaitWord(String word) {
        Polling.until(() -> word, Polling.PATIENCE, () -> states.values().stream()
                .allMatch(state -> state.save().toUtf8().equals(word)));
    }

    private String plan() {
        String text = await("recover 5 --member 1", "Nothing has changed yet");
        assertThat(text).contains("the host of the missing member 2 is up");
        return planId(text);
    }

    private static String planId(String text) {
        return Pattern.compile("--confirm (\\S+)").matcher(text).results().findFirst().orElseThrow()
                .group(1);
    }

    private void awaitService(String plan) {
        await("recover 5 -w json --confirm " + plan, "\"generation\":1,\"serves\":true");
    }

    private String await(String arguments, String words) {
        List<String> outputs = new ArrayList<>();
        Polling.until(() -> words + " in " + outputs.getLast(), Polling.PATIENCE, () -> {
            outputs.add(text(launch(arguments)));
            return outputs.getLast().contains(words);
        });
        return outputs.getLast();
    }

    private String run(int exitCode, String arguments) {
        Transcript.Ran ran = launch(arguments);
        assertThat(ran.exitCode()).as(text(ran)).isEqualTo(exitCode);
        return text(ran);
    }

    private Transcript.Ran launch(String arguments) {
        String named = String.join(",", seeds.stream().map(HostPort::toString).toList());
        return Program.inThisJvm("", List.of(
                ("groups " + arguments + " --cluster-id 7 --hosts " + named)
                        .split(" ", -1)));
    }

    private static String text(Transcript.Ran ran) {
        return ran.out().toStringUtf8() + ran.error();
    }

    private RaftHost host(long id) {
        return requireNonNull(hosts.get(id));
    }

    private HostPort service(long id) {
        return requireNonNull(services.get(id)).address();
    }

    private String address(long id) {
        return host(id).boundAddresses().getFirst().toString();
    }
}
