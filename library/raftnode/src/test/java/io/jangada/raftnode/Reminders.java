// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfState;
import io.jangada.raft.model.EntryId;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

/**
 * A program with timers on three {@link Hosts}. Its commands are "set KEY MILLIS", "cancel KEY", "signal KEY", "time" and "nothing". A result
 * is the group's time for "time", and the entry's index otherwise. The state has a line for each timer that has fired, and such a timer
 * signals its key. The timer "fail" throws, and "again" sets "next" for 5 s.
 */
final class Reminders {
    static final Codec<Long> NUMBERS = Codec.of(number -> number.toString().getBytes(UTF_8),
            bytes -> Long.valueOf(new String(bytes, UTF_8)));
    /** Version 2 of the program has added "cancel". */
    static final Schema<String, Long, String, Long> SCHEMA = Schema
            .of(Codec.of(text -> text.getBytes(UTF_8), Reminders::decode), NUMBERS, Codec.utf8(),
                    NUMBERS)
            .withCommandVersion(command -> command.startsWith("cancel") ? 2 : 1);

    enum Kind {
        MEMORY, DIRECTORY, STAGED
    }

    final Hosts hosts = new Hosts(0);
    final Cluster cluster = hosts.cluster;
    UnaryOperator<GroupConfig.Builder> options = builder -> builder;
    Function<StateMachine<Long>, StateMachine<?>> wrapper = Reminders::withSessions;
    private final Kind kind;
    private final Map<Long, List<String>> lines = new TreeMap<>();

    Reminders(Kind kind) throws IOException {
        this.kind = kind;
        for (long id = 1; id <= 3; id++) {
            cluster.versions.put(id, 2);
            hosts.open(id);
        }
    }

    static SessionStateMachine<Long> withSessions(StateMachine<Long> machine) {
        return new SessionStateMachine<>(machine, SCHEMA, SessionLimits.DEFAULT);
    }

    private static String decode(byte[] bytes) throws IOException {
        String command = new String(bytes, UTF_8);
        if (!command.matches("set \\S+ -?\\d+|(cancel|signal) \\S+|time|nothing")) {
            throw new IOException("no such command: " + command);
        }
        return command;
    }

    Reminders start(long... ids) throws IOException {
        for (long id : ids) {
            hosts.host(id).start(config(1, 2, 3), machine(id));
        }
        return this;
    }

    /** Starts all members, and lets member 1 lead. */
    Reminders start() throws IOException {
        start(1, 2, 3).hosts.pause();
        cluster.result(node(1).transferLeadership(1));
        hosts.pause();
        assertThat(leader()).isEqualTo(1);
        return this;
    }

    /** Gives the hosts a second group, so that both may sleep. */
    Reminders sleepy() throws IOException {
        hosts.begin(2, 1, 2, 3);
        start();
        for (long id = 1; id <= 3; id++) {
            node(id).leaderPriorities(Map.of(1L, 1));
        }
        hosts.pause();
        return this;
    }

    GroupConfig config(long... members) {
        return options.apply(GroupConfig
                .builder(1, GroupStart.NEW, LongStream.of(members).mapToObj(Hosts::member).toList())
                .limits(Cluster.LIMITS).catchUpEntries(1)).build();
    }

    StateMachine<?> machine(long id) {
        StateMachine<Long> machine = machine(kind, cluster.disk(id), own -> lines.put(id, own));
        return wrapper.apply(machine);
    }

    static StateMachine<Long> machine(Kind kind, Disk disk, Consumer<List<String>> lines) {
        List<String> own = new ArrayList<>();
        lines.accept(own);
        return switch (kind) {
            case MEMORY -> new MemoryStateMachine<>(new InMemory(own));
            case DIRECTORY -> new DirectoryStateMachine<>(new InDirectory(new InMemory(own)));
            case STAGED -> {
                DiskJournal journal = new DiskJournal(disk);
                lines.accept(journal.lines);
                yield new Staged(journal);
            }
        };
    }

    void crashAndRestart(long... ids) throws IOException {
        LongStream.of(ids).forEach(hosts::crash);
        restart(ids);
    }

    void restart(long... ids) throws IOException {
        for (long id : ids) {
            hosts.open(id);
        }
        start(ids);
    }

    @SuppressWarnings("unchecked")
    RaftNode<SessionAnswer<Long>> node(long id) {
        return (RaftNode<SessionAnswer<Long>>) hosts.host(id).node(1).orElseThrow();
    }

    long leader() {
        LongPredicate leads = id -> hosts.host(id).node(1)
                .filter(node -> node.status().isLeader()).isPresent();
        cluster.await(() -> LongStream.of(1, 2, 3).filter(leads).count() == 1, "a leader");
        return LongStream.of(1, 2, 3).filter(leads).sum();
    }

    /** Its query is the number of lines. */
    TypedGroup<String, Long, String, Long> group(long id) {
        return TypedGroup.of(node(id), SCHEMA, _ -> (long) lines(id).size());
    }

    long call(long id, String command) {
        return cluster.result(group(id).callAsync(command));
    }

    /** The lines "KEY at INDEX TIME". */
    List<String> lines(long id) {
        return requireNonNull(lines.get(id));
    }

    List<String> fired(long id) {
        return lines(id).stream().map(line -> line.split(" ", 2)[0]).toList();
    }

    void runFor(long millis) {
        cluster.loops.runFor(Duration.ofMillis(millis));
    }

    long nowMillis() {
        return Duration.ofNanos(cluster.loops.clock().nanos()).toMillis();
    }

    /** Lets time pass until the member has fired {@code key}, and returns how much. */
    long millisUntilFired(long id, String key) {
        long begin = nowMillis();
        assertThat(cluster.loops.runUntil(() -> fired(id).contains(key), Duration.ofHours(1)))
                .as("%s has fired", key).isTrue();
        return nowMillis() - begin;
    }

    private static long apply(Bytes command, ApplyContext context) {
        String[] words = SCHEMA.commands().decode(command).split(" ", -1);
        switch (words[0]) {
            case "set" -> context.schedule(words[1], Duration.ofMillis(Long.parseLong(words[2])));
            case "cancel" -> context.cancel(words[1]);
            case "signal" -> context.signal(words[1]);
            case "time" -> {
                return context.groupTime().toMillis();
            }
            default -> assertThat(words[0]).isEqualTo("nothing");
        }
        return context.index();
    }

    private static String fire(String key, ApplyContext context) {
        if (key.equals("fail")) {
            throw new IllegalStateException("as asked");
        }
        if (key.equals("again")) {
            context.schedule("next", Duration.ofSeconds(5));
        }
        context.signal(key);
        return key + " at " + context.index() + " " + context.groupTime().toMillis();
    }

    record InMemory(List<String> lines) implements MemoryState.WithContext<Long> {
        @Override
        public Long apply(Bytes command, ApplyContext context) {
            return Reminders.apply(command, context);
        }

        @Override
        public void onTimer(String key, ApplyContext context) {
            lines.add(fire(key, context));
        }

        @Override
        public Bytes save() {
            return Bytes.utf8("lines\n" + String.join("\n", lines));
        }

        @Override
        public void load(Bytes saved) {
            lines.clear();
            saved.toUtf8().lines().skip(1).forEach(lines::add);
        }
    }

    private record InDirectory(InMemory state) implements DirectoryState.WithContext<Long> {
        @Override
        public Long apply(Bytes command, ApplyContext context) {
            return state.apply(command, context);
        }

        @Override
        public void onTimer(String key, ApplyContext context) {
            state.onTimer(key, context);
        }

        @Override
        public void save(Path directory) throws IOException {
            Files.write(directory.resolve("lines"), state.save().toByteArray());
        }

        @Override
        public void load(Path directory) throws IOException {
            Path file = directory.resolve("lines");
            state.load(Files.exists(file) ? Bytes.wrap(Files.readAllBytes(file)) : Bytes.EMPTY);
        }

        @Override
        public boolean hasData() {
            return false;
        }

        @Override
        public boolean isComparable() {
            return true;
        }
    }

    record Staged(DiskJournal journal) implements StagedStateMachine.WithContext<Long> {
        @Override
        public Long stage(Command command, ApplyContext context) {
            return Reminders.apply(command.data(), context);
        }

        @Override
        public void onTimer(String key, ApplyContext context) throws IOException {
            journal.stage(new Command(0, 0, Bytes.utf8(fire(key, context))));
        }

        @Override
        public void commit(EntryId last, Map<Bytes, Bytes> putRows, Set<Bytes> deletedRows) {
            journal.commit(last, putRows, deletedRows);
        }

        @Override
        public void readSessionRows(BiConsumer<Bytes, Bytes> rows) {
            journal.readSessionRows(rows);
        }

        @Override
        public AppliedState recover() throws IOException {
            return journal.recover();
        }

        @Override
        public void initialize(AppliedState first) {
            journal.initialize(first);
        }

        @Override
        public void applyConfChange(EntryId id, ConfChange change, ConfState result) {
            journal.applyConfChange(id, change, result);
        }

        @Override
        public StateSnapshot snapshot() {
            return journal.snapshot();
        }

        @Override
        public void restore(AppliedState at, InputStream in) throws IOException {
            journal.restore(at, in);
        }
    }
}
