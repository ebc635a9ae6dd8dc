// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.Command;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.Member;
import io.jangada.raftnode.RaftHost;
import io.jangada.raftnode.Session;
import io.jangada.raftnode.SessionAnswer;
import io.jangada.raftnode.SessionLimits;
import io.jangada.raftnode.SessionOpening;
import io.jangada.raftnode.SessionStateMachine;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.StateSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cases that real processes meet only by chance. */
class ShardMachineTest {
    private static final AppliedState FIRST = new AppliedState(new EntryId(1, 1),
            ConfState.ofVoters(List.of(1L)));
    private static final Slots ALL = Slots.part(1, 1);
    private static final String SPLIT = "split 2 " + ALL.middle();
    private static final String LOW = keysIn(Slots.part(1, 2)).getFirst();
    private static final List<String> HIGH = keysIn(Slots.part(2, 2));

    @TempDir
    private Path folder;
    private final ByteArrayOutputStream childState = new ByteArrayOutputStream();
    private Database database;
    private ShardMachine shard;
    private long index = 1;

    @BeforeEach
    void open() throws IOException {
        database = new Database(folder.resolve("rocksdb"));
        shard = machine(1);
        shard.initialize(FIRST);
    }

    @AfterEach
    void close() {
        database.close();
    }

    @Test
    void childGetsTheWritesOfTheSameBatch() throws IOException {
        HIGH.forEach(key -> apply("put " + key + " a"));

        List<Reply> replies = apply("append " + HIGH.get(0) + " b", "delete " + HIGH.get(1), SPLIT,
                "put " + LOW + " c", "put " + HIGH.get(2) + " late");

        assertEquals(Reply.WRONG_SHARD, replies.getLast());
        ShardMachine child = machine(2);
        child.restore(FIRST, new ByteArrayInputStream(childState.toByteArray()));
        assertEquals(List.of(Reply.ok("ab"), Reply.ABSENT, Reply.ok("a")),
                HIGH.stream().map(child::get).toList());
        assertEquals(Reply.WRONG_SHARD, child.get(LOW));
        shard.recover();
        assertEquals(Reply.ok("c"), shard.get(LOW));
        assertEquals(Reply.WRONG_SHARD, shard.get(HIGH.get(0)));
        assertEquals(Optional.empty(), database.get(1, Rows.value(HIGH.get(0))));
    }

    @Test
    void interruptedRestoreLeavesNoState() throws IOException {
        apply("put " + HIGH.get(0) + " a", SPLIT);
        var torn = new ByteArrayInputStream(childState.toByteArray(), 0, childState.size() - 1);

        assertThrows(EOFException.class, () -> shard.restore(FIRST, torn));

        assertEquals(AppliedState.NONE, machine(1).recover());
    }

    @Test
    void filesReplaceTheWholeState() throws IOException {
        apply("put " + LOW + " a");
        try (StateSnapshot snapshot = shard.snapshot()) {
            apply("put " + LOW + " b", "put " + HIGH.get(0) + " c");
            shard.restoreFiles(snapshot.writeFiles(folder.resolve("files")),
                    folder.resolve("files"));
        }

        assertEquals(2, shard.recover().index());
        assertEquals(Reply.ok("a"), shard.get(LOW));
        assertEquals(Reply.ABSENT, shard.get(HIGH.get(0)));
    }

    @Test
    void repeatedCallGetsItsFirstResultAfterASplitAndAMove() throws Exception {
        var sessions = new SessionStateMachine<>(shard, Reply.CODEC, SessionLimits.DEFAULT);
        Bytes call = callInSession(sessions, "append " + HIGH.get(0) + " abc");
        apply(SPLIT);

        try (Database other = new Database(folder.resolve("other"));
                StateSnapshot snapshot = sessions.snapshot()) {
            var moved = new SessionStateMachine<>(
                    new ShardMachine(other, 1, Slots.NONE, (child, voters, rows) -> {}),
                    Reply.CODEC,
                    SessionLimits.DEFAULT);
            moved.restoreFiles(snapshot.writeFiles(folder.resolve("files")),
                    folder.resolve("files"));

            // After WRONG_SHARD, the client would append again in the child.
            assertEquals(List.of(new SessionAnswer.Answered<>(Reply.ok("3"))),
                    moved.apply(List.of(new Command(1, ++index, call))));
        }
    }

    @Test
    void invalidCommandsGetAnAnswer() {
        assertEquals(List.of(Reply.invalid("the key is missing"),
                Reply.invalid("the shard must be from 1 to 10000, not x"),
                Reply.invalid("a value has at most 524288 bytes, not 524289")),
                apply("put", "split x", "put k " + "v".repeat(524_289)));
    }

    /** Makes a call through a group of one member. Returns the entry that a client would send again after a lost reply. */
    private Bytes callInSession(SessionStateMachine<Reply> sessions, String command)
            throws IOException {
        List<Command> applied = new CopyOnWriteArrayList<>();
        database.clear(1); // The host begins the state.
        try (RaftHost host = RaftHost.builder(7, 1, folder.resolve("raft"))
                .listen(List.of(new HostPort("127.0.0.1", 0))).open()) {
            var node = host.start(
                    GroupConfig.builder(1, GroupStart.NEW, List.of(new Member(1, List.of())))
                            .proposalTimeout(Cluster.PATIENCE).build(),
                    recording(sessions, applied));
            node.readIndex().join();
            var opened = (SessionOpening.Opened<Reply>) Session.open(node).join();
            opened.session().call(Bytes.utf8(command)).propose().join();
        }
        index = applied.getLast().index();
        return applied.getLast().data();
    }

    @SuppressWarnings("unchecked")
    private static <R> StateMachine<R> recording(StateMachine<R> machine, List<Command> applied) {
        return (StateMachine<R>) Proxy.newProxyInstance(StateMachine.class.getClassLoader(),
                new Class<?>[]{StateMachine.class}, (_, method, arguments) -> {
                    if (method.getName().equals("apply")) {
                        applied.addAll((List<Command>) arguments[0]);
                    }
                    return method.invoke(machine, arguments);
                });
    }

    private ShardMachine machine(long id) {
        return new ShardMachine(database, id, ALL,
                (child, voters, rows) -> Rows.write(rows, childState));
    }

    private List<Reply> apply(String... commands) {
        List<Command> batch = new ArrayList<>();
        for (String command : commands) {
            batch.add(new Command(1, ++index, Bytes.utf8(command)));
        }
        return shard.apply(batch);
    }

    private static List<String> keysIn(Slots slots) {
        return IntStream.range(0, 100).mapToObj(number -> "key" + number)
                .filter(key -> slots.contains(Slots.of(key))).limit(3).toList();
    }
}
