// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.internal.BackupHeader;
import io.jangada.api.internal.Users;
import io.jangada.api.mvcc.KeyValue;
import io.jangada.backup.chain.ChainFiles;
import io.jangada.backup.chain.FileName;
import io.jangada.backup.destination.DirectoryDestination;
import io.jangada.backup.restore.Catalog;
import io.jangada.backup.restore.Moment;
import io.jangada.backup.restore.Moments;
import io.jangada.backup.restore.PastState;
import io.jangada.backup.restore.Verification;
import io.jangada.backup.run.FaultyDestination.Fault;
import io.jangada.harness.Polling;
import io.jangada.server.internal.etcdfiles.SnapshotContent;
import io.jangada.toolclient.fixture.OneMember;
import io.jangada.toolclient.reader.Progress;
import io.jangada.toolclient.reader.Side;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A destination with its clock, and the commands that write to it in short rounds. For one thread; the commands have their own. */
final class BackupSite implements AutoCloseable {
    static final Duration LAG = Duration.ofMillis(80);
    static final Duration NEVER = Duration.ofDays(3_650);
    static final Moments MOMENTS = new Moments(Clock.systemUTC());

    final SteppedClock clock = new SteppedClock();
    final Path dest;
    /** Without faults. */
    final ChainFiles files;
    /** Restores, verifications and undos meet these faults. The commands meet only the archived files. */
    final ReadFaults readFaults = new ReadFaults();
    final Path folder;
    private final List<RunningBackup> commands = new ArrayList<>();
    private final Queue<String> log = new ConcurrentLinkedQueue<>();
    /** The commands share this lock. A restore excludes them, since a test's retention could delete all files that it has listed. */
    private final ReadWriteLock changes = new ReentrantReadWriteLock();
    private final Map<String, Runnable> lineActions = new ConcurrentHashMap<>();
    private BackupSettings settings;
    private int startCount;
    /** Written by the test; read by the commands. */
    private volatile Fault fault = Fault.NONE;

    /** The result of a restore. The next restore replaces the file. */
    record Restored(SourceState state, boolean isFromHistory, Path file) {}

    interface Reader<A> {
        A read(ChainFiles store) throws IOException;
    }

    BackupSite(Path folder) throws IOException {
        this.folder = folder;
        dest = Files.createTempDirectory(folder, "dest");
        files = new ChainFiles(new DirectoryDestination(dest), new Progress(this::note));
        settings = new BackupSettings(LAG, NEVER, NEVER, folder, clock);
    }

    /** For the commands that start later. */
    void schedule(Duration snapshotInterval, Duration keep) {
        settings = new BackupSettings(LAG, snapshotInterval, keep, folder, clock);
    }

    /** The commands that start later get no {@code --keep}. */
    void omitKeep() {
        settings = new BackupSettings(LAG, NEVER, Optional.empty(), 0, folder, clock);
    }

    /** For a test that drives the parts of a command itself. */
    Job job() {
        return new Job(files, settings, new BackupStatus());
    }

    RunningBackup start(OneMember source) {
        return start(List.of(source.endpoint()), Fault.NONE);
    }

    RunningBackup start(List<String> endpoints, Fault own) {
        return start(endpoints, own, settings);
    }

    RunningBackup start(List<String> endpoints, Fault own, BackupSettings flags) {
        commands.add(startApart(endpoints, own, flags));
        return commands.getLast();
    }

    /** Starts a command that does not count as {@link #running}. The caller closes it. */
    RunningBackup startApart(List<String> endpoints, Fault own, BackupSettings flags) {
        String name = "  command " + ++startCount + ": ";
        return new RunningBackup(endpoints, dest,
                death -> new ChainFiles(
                        new FaultyDestination(new DirectoryDestination(dest), call -> {
                            death.at(call);
                            own.at(call);
                            fault.at(call);
                            readFaults.at(call);
                        }, changes.readLock()), new Progress(line -> note(name + line))),
                flags);
    }

    /** Whether the command that started last has said a line that begins with {@code words}. */
    boolean hasNewestSaid(String words) {
        return linesWith("command " + startCount + ": " + words) > 0;
    }

    List<RunningBackup> running() {
        commands.removeIf(RunningBackup::hasExited);
        return List.copyOf(commands);
    }

    /** Replaces the fault of all commands. */
    void inject(Fault next) {
        fault = next;
    }

    /** Waits until a running command reports that the present state of the idle {@code source} is restorable, and returns that report. */
    BackupHeader settle(OneMember source) {
        return settle(source.side(), this::running);
    }

    /* The first report may be of a round that began before this call, or before the chain's snapshot. */
    BackupHeader settle(Side source, Supplier<List<RunningBackup>> reporters) {
        long revision = source.revision();
        Users users = Observer.userReader(job(), source).stamp();
        Predicate<BackupHeader> isCurrent = report -> report.getRevision() == revision
                && report.getUsersStamp().equals(users);
        while (true) {
            BackupHeader first = nextReport(reporters, isCurrent);
            BackupHeader second = nextReport(reporters, isCurrent);
            if (first.getChain() == second.getChain()) {
                return second;
            }
        }
    }

    private BackupHeader nextReport(Supplier<List<RunningBackup>> reporters,
            Predicate<BackupHeader> isCurrent) {
        long sinceMillis = clock.passedMillis();
        List<BackupHeader> reports = new ArrayList<>();
        await("a restorable present",
                () -> reports.addAll(reporters.get().stream().map(RunningBackup::status)
                        .filter(status -> status.snapshotMillis() < clock.millis())
                        .map(BackupStatus::restorable).filter(isCurrent)
                        .filter(report -> sinceMillis < report.getTimeMillis()
                                && report.getTimeMillis() < clock.millis())
                        .toList()));
        return reports.getFirst();
    }

    SourceState latest() throws IOException {
        return restore(new Moment.Latest(), 0).state();
    }

    SourceState at(long revision) throws IOException {
        return restore(new Moment.AtRevision(revision), 0).state();
    }

    /** Builds a snapshot file as {@code backup restore} does, and reads it. */
    Restored restore(Moment moment, long chain) throws IOException {
        Path path = Files.write(folder.resolve("restored.db"), new byte[0]);
        try (PastState past = fetch(moment, chain);
                FileChannel file = FileChannel.open(path, StandardOpenOption.READ,
                        StandardOpenOption.WRITE)) {
            past.writeSnapshot(file);
            SourceState state = SourceState.of(new SnapshotContent(file, file.size()));
            List<KeyValue> keys = new ArrayList<>();
            past.forEachKey(keys::add);
            assertThat(keys).containsExactlyInAnyOrderElementsOf(state.keys().values());
            assertThat(past.revision()).isEqualTo(state.revision());
            return new Restored(state, past.timeMillis() == 0, path);
        }
    }

    private PastState fetch(Moment moment, long chain) throws IOException {
        return read(store -> Catalog.of(store, MOMENTS, chain).fetch(moment, folder));
    }

    /** The problems that {@code backup verify} finds. */
    List<String> verify() throws IOException {
        return read(store -> new Verification(store, MOMENTS, folder).run(0).problems());
    }

    /** Runs {@code reader} while no command changes DEST. */
    <A> A read(Reader<A> reader) throws IOException {
        changes.writeLock().lock();
        try {
            return reader.read(new ChainFiles(
                    new FaultyDestination(files.destination(), readFaults, changes.readLock()),
                    files.progress()));
        } finally {
            changes.writeLock().unlock();
        }
    }

    /** The files of all chains, the oldest first. */
    List<FileName> names() throws IOException {
        return files.chains().stream().flatMap(chain -> chain.files().keySet().stream())
                .sorted(Comparator.comparing(FileName::toString)).toList();
    }

    /** Flips a bit in the middle of a file. */
    void damage(String name) throws IOException {
        byte[] bytes = Files.readAllBytes(dest.resolve(name));
        bytes[bytes.length / 2] ^= 1;
        bytes[bytes.length - 5]++; // The CRC too, because deflate has several codes for the same data.
        Files.write(dest.resolve(name), bytes, StandardOpenOption.WRITE);
    }

    /** Runs {@code action} once, on the thread that next says these words. */
    void onLine(String words, Runnable action) {
        lineActions.put(words, action);
    }

    void note(String line) {
        lineActions.forEach((words, action) -> {
            if (line.contains(words) && lineActions.remove(words, action)) {
                action.run();
            }
        });
        log.add(line);
    }

    long linesWith(String words) {
        return log.stream().filter(line -> line.contains(words)).count();
    }

    void awaitLine(String words) {
        await(words, () -> linesWith(words) > 0);
    }

    void await(String what, BooleanSupplier condition) {
        Polling.until(() -> what + "\n" + this, Polling.PATIENCE, condition);
    }

    void stopAll() {
        running().forEach(RunningBackup::close);
    }

    @Override
    public void close() {
        stopAll();
    }

    @Override
    public String toString() {
        return String.join("\n", log);
    }
}
