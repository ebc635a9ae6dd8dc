// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.repair;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.GroupStart;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import io.jangada.wal.SlotFile;
import io.jangada.wal.StoredGroup;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFullException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores what {@link Admission} needs: the hosts that have answered this directory, and the groups that still wait for answers.
 *
 * <p>A directory is <em>new</em> if a host has opened it while its log had no group. The host then creates the file {@code answers}, before
 * the first group begins. A log with groups and without that file comes from an earlier release, an import or a restore. Nothing waits
 * there, and the file is never created. So no crash turns one kind of directory into the other.
 *
 * <p>A group is listed before its log begins, and leaves the list for good when this member first votes in it. So a voter that is added
 * later blocks no restart. If a crash undoes any other change, the member only waits for the same answers again.
 *
 * <p>Thread-safe: concurrent sets, and a lock for the file.
 */
public final class NewDirectory implements Closeable {
    /** The most hosts in the file, and the most groups. A file with this many groups counts as a list of all stored groups. */
    static final int COUNT_MAX = 512;
    private static final int VERSION = 1;
    private static final int SLOT_BYTES = 12 << 10;

    /** Null if the directory is not new. */
    private final @Nullable SlotFile file;
    private final Executor walLoop;
    private final Consumer<Throwable> failed;
    private final Set<Long> answered = new ConcurrentSkipListSet<>();
    private final Set<Long> waiting = new ConcurrentSkipListSet<>();
    private final AtomicBoolean isSaveQueued = new AtomicBoolean();

    private NewDirectory(@Nullable SlotFile file, Executor walLoop, Consumer<Throwable> failed) {
        this.file = file;
        this.walLoop = walLoop;
        this.failed = failed;
    }

    /**
     * Opens the file in the log's {@code directory}, or creates it if the directory is new. Blocks.
     *
     * @param stored the groups in the log
     * @param failed called if a later write fails
     */
    public static NewDirectory open(Disk disk, Path directory, Collection<StoredGroup> stored,
            Executor walLoop, Consumer<Throwable> failed) throws IOException {
        Path path = HostFile.ANSWERS.in(directory);
        if (!stored.isEmpty() && !disk.exists(path)) {
            return new NewDirectory(null, walLoop, failed);
        }
        SlotFile file = SlotFile.open(disk, path, VERSION, SLOT_BYTES);
        var opened = new NewDirectory(file, walLoop, failed);
        file.content().ifPresent(opened::decode);
        if (file.isDamaged() && !stored.isEmpty()) {
            HostFile.ANSWERS.ifDamaged().handle(path, "neither copy is intact");
        }
        if (file.content().isEmpty() || opened.waiting.size() == COUNT_MAX) {
            stored.stream().filter(log -> log.lastIndex() > 0)
                    .forEach(log -> opened.waiting.add(log.group()));
        }
        return opened;
    }

    private void decode(Bytes content) {
        FieldReader in = new FieldReader(content);
        answered.addAll(in.list(COUNT_MAX, in::int64));
        waiting.addAll(in.list(COUNT_MAX, in::int64));
    }

    private Bytes encode() {
        FieldWriter out = new FieldWriter();
        for (Set<Long> ids : List.of(answered, waiting)) {
            out.list(ids.stream().limit(COUNT_MAX).toList(), out::int64);
        }
        return out.toBytes();
    }

    /** Called before {@code member} founds or joins a group without a log. A member that joins does not know the voters yet. Blocks. */
    public void begin(GroupConfig config, long member) throws IOException {
        boolean knowsAllVoters = config.start() == GroupStart.NEW && config.members().stream()
                .allMatch(founder -> founder.id() == member || hasAnswerOf(founder.id()));
        if (file != null && !knowsAllVoters) {
            waiting.add(config.group());
        }
        save();
    }

    /** Lets {@code group} vote without the missing answers. Blocks. */
    public void endWaitDurably(long group) throws IOException {
        waiting.remove(group);
        save();
    }

    /** Whether this member has never voted in {@code group}, and needs each voter's answer for that. */
    public boolean waits(long group) {
        return waiting.contains(group);
    }

    /** Ends the wait of {@code group}, ahead of all later writes to the log. */
    public void endWait(long group) {
        if (waiting.remove(group)) {
            saveSoon();
        }
    }

    boolean hasAnswerOf(long host) {
        return answered.contains(host);
    }

    void answeredBy(long host) {
        if (file != null && answered.add(host)) {
            saveSoon();
        }
    }

    private void saveSoon() {
        if (isSaveQueued.compareAndSet(false, true)) {
            walLoop.execute(() -> {
                isSaveQueued.set(false);
                try {
                    save();
                } catch (DiskFullException _) { // The log reports a full disk, and the next write includes this change.
                } catch (IOException e) {
                    failed.accept(e);
                }
            });
        }
    }

    private synchronized void save() throws IOException {
        if (file == null) {
            return;
        }
        Bytes content = encode();
        if (!file.content().orElse(Bytes.EMPTY).equals(content)) {
            file.write(content);
        }
    }

    @Override
    public synchronized void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
