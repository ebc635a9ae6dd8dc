// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.files.HostFile;
import io.jangada.wal.disk.Disk;
import io.jangada.wal.internal.SmallFile;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The empty files which prove that the host has begun to replace a group's state, and has not finished. Without a mark, the state machine's
 * data and the group's snapshots are not leftovers of a restore. The log cannot show that, because it may be lost or outdated, and so may
 * the state machine's storage.
 *
 * <pre>
 * file             exists from                                         until
 * restoring        an export's first file, or a recovery's snapshot    the group's next start
 * INDEX.restoring  the arrival of a leader's snapshot                  the state machine has that index, or the next start
 * </pre>
 *
 * Each snapshot of a leader has its own file, because the next one may arrive during its restore. Immutable. The methods block, except
 * {@link #clearLater}.
 */
public record RestoreMarks(Disk disk, Path directory, Executor fileWork) {
    private static final Logger LOGGER = System.getLogger(Snapshots.class.getName());
    private static final String FIRST = "";

    /** Whether the restore that begins the log is unfinished. */
    public boolean hasFirst() throws IOException {
        return file(FIRST).exists();
    }

    /** Whether the state machine may still lack the snapshot at {@code index}. */
    boolean cover(long index) throws IOException {
        return hasFirst() || file(stemOf(index)).exists();
    }

    boolean exist() throws IOException {
        return !stems().isEmpty();
    }

    /** Call this before the restore of an export writes any file, or before a recovery replaces the log. */
    public void setFirst() throws IOException {
        set(FIRST);
    }

    /** Call this before the log can begin after a leader's snapshot at {@code index}. */
    void set(long index) throws IOException {
        set(stemOf(index));
    }

    private void set(String stem) throws IOException {
        disk.createDirectories(directory);
        file(stem).mark();
    }

    /** Call this before the group runs. */
    public void clear() throws IOException {
        clearTo(Long.MAX_VALUE);
    }

    /** Deletes the marks up to {@code index} in the background. */
    void clearLater(long index) {
        fileWork.execute(() -> {
            try {
                clearTo(index);
            } catch (IOException failed) {
                LOGGER.log(Level.WARNING,
                        "failed to delete the mark of a finished restore, will retry at the next start: {0}",
                        failed.toString());
            }
        });
    }

    private void clearTo(long index) throws IOException {
        for (String stem : stems()) {
            if (stem.compareTo(stemOf(index)) <= 0) {
                file(stem).delete();
            }
        }
    }

    /* The stems have the order of their indexes. */
    private static String stemOf(long index) {
        return HexFormat.of().toHexDigits(index) + ".";
    }

    private List<String> stems() throws IOException {
        return HostFile.RESTORE_MARK.stemsIn(disk, directory);
    }

    private SmallFile file(String stem) {
        return HostFile.RESTORE_MARK.file(disk, directory, stem);
    }
}
