// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.gossip;

import io.jangada.raftnode.EventLoop;
import io.jangada.raftnode.files.HostFile;
import io.jangada.raftnode.files.TableFile;
import io.jangada.raftnode.protocol.internal.Lineage;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongConsumer;

/**
 * The host's one durable record of which generations are valid: the {@link Lineage} of each group that anybody has recovered. It covers
 * the groups that this host has destroyed or never had, since an old member may reach no other host (ADR 30).
 *
 * <p>Thread-safe: one lock for changes, and another one while it writes the file. {@link #of} takes none.
 */
public final class ValidGenerations {
    private static final Logger LOGGER = System.getLogger(ValidGenerations.class.getName());
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    private final TableFile<Lineage> file;
    private final Executor fileWork;
    private final EventLoop timer;
    private final LongConsumer changed;
    private final Map<Long, Lineage> lineages;
    /** The groups by the number of their last change in this run. */
    private final NavigableMap<Long, Long> changes = new TreeMap<>();
    private final Map<Long, Long> lastChanges = new HashMap<>();
    private long changeCount;
    private final AtomicBoolean isSaveQueued = new AtomicBoolean();
    private final Object writing = new Object();
    private boolean hasWarned;

    /**
     * Reads the record in {@code directory}.
     *
     * @param changed gets each group whose lineage has changed, on the thread that has changed it
     * @throws IOException if the record cannot be read
     */
    public ValidGenerations(Disk disk, Path directory, WalIdentity owner, Executor fileWork,
            EventLoop timer,
            LongConsumer changed) throws IOException {
        this.fileWork = fileWork;
        this.timer = timer;
        this.changed = changed;
        file = new TableFile<>(HostFile.RECOVERIES.file(disk, directory), owner, Lineage::read,
                Lineage::write);
        lineages = file.rows();
        file.saved().keySet().forEach(this::noteChange);
    }

    public Lineage of(long group) {
        return lineages.getOrDefault(group, Lineage.NONE);
    }

    /** Takes what a peer or the log tells. It holds at once, and becomes durable in the background. */
    public void learn(long group, Lineage told) {
        if (maybeMerge(group, told)) {
            saveLater(); // First, because an observer of the fenced group may close the host.
            changed.accept(group);
        }
    }

    /** Takes this host's own recovery. Blocks until it is durable; no peer hears of it before. */
    public void decide(long group, Lineage next) throws IOException {
        synchronized (writing) {
            Map<Long, Lineage> all = new HashMap<>(lineages);
            all.merge(group, next, Lineage::merge);
            file.write(all);
            maybeMerge(group, next);
        }
        changed.accept(group);
    }

    /** Adds the groups that have changed after the change {@code seen} to {@code groups}. Returns the number of the last change. */
    synchronized long collectChanges(long seen, Set<Long> groups) {
        groups.addAll(changes.tailMap(seen, false).values());
        return changeCount;
    }

    private synchronized boolean maybeMerge(long group, Lineage told) {
        Lineage merged = of(group).merge(told);
        if (merged.equals(of(group))) {
            return false;
        }
        lineages.put(group, merged);
        noteChange(group);
        return true;
    }

    private synchronized void noteChange(long group) {
        changes.remove(lastChanges.getOrDefault(group, 0L));
        changes.put(++changeCount, group);
        lastChanges.put(group, changeCount);
    }

    private void saveLater() {
        if (isSaveQueued.compareAndSet(false, true)) {
            fileWork.execute(this::save);
        }
    }

    private void save() {
        synchronized (writing) {
            isSaveQueued.set(false);
            try {
                file.write(lineages);
                hasWarned = false;
            } catch (IOException failed) {
                LOGGER.log(hasWarned ? Level.DEBUG : Level.WARNING,
                        "cannot write the file that records disaster recoveries; retrying every second",
                        failed);
                hasWarned = true;
                if (isSaveQueued.compareAndSet(false, true)) {
                    timer.schedule(() -> fileWork.execute(this::save), RETRY_NANOS);
                }
            }
        }
    }
}
