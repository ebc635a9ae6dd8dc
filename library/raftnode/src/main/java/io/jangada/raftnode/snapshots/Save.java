// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.StateSnapshot;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The application's save, until it is durable. Unless it is persisted, closing deletes it. One thread at a time uses it. */
final class Save implements StateSnapshot {
    private final Saves saves;
    private final SharedSet set;
    private final AppliedState at;
    private final SaveCall call;
    private final boolean isComparable;
    private @Nullable FileTree written;
    private boolean isClosed;

    /** @param directory the place of the set; it gets a copy, unless {@code call} writes there */
    Save(Saves saves, Path directory, AppliedState at, SaveCall call, boolean isComparable) {
        this.saves = saves;
        this.at = at;
        this.call = call;
        this.isComparable = isComparable;
        set = new SharedSet(saves.sets, directory);
    }

    @Override
    public AppliedState at() {
        return at;
    }

    @Override
    public void persist() throws IOException {
        StoredSave next = prepare();
        next.force();
        try {
            saves.lateWriters.check(call); // As late as possible, without a wait.
        } catch (IOException failed) {
            throw new NotSavedException(failed);
        }
        saves.commit(next);
    }

    private StoredSave prepare() throws NotSavedException {
        try {
            FileTree tree = await(saves::isClosed);
            if (isInPlace()) {
                call.checkWritable();
            }
            return saves.draft(set, at, tree,
                    isInPlace()
                            ? call.listing()
                            : StoredSave.list(saves.sets.disk, set.directory()));
        } catch (IOException failed) {
            throw new NotSavedException(failed);
        }
    }

    /** Returns the files on the host's disk, with their checksums. */
    FileTree await(BooleanSupplier isCancelled) throws IOException {
        if (written == null) {
            FileTree tree = awaitCall().withChecksums(isCancelled);
            call.warnIfOverwritten();
            if (!isInPlace()) {
                saves.sets.disk.createDirectories(set.directory());
                tree = tree.copyTo(saves.sets.disk, set.directory(), Set.of());
                saves.lateWriters.check(call);
                call.delete();
            }
            written = tree;
        }
        return written;
    }

    private boolean isInPlace() {
        return call.scratch.equals(set.directory());
    }

    private FileTree awaitCall() throws IOException {
        try {
            return call.await();
        } catch (BadSaveException blank) {
            isClosed |= !saves.isClosed() && saves.lateWriters.maybeWatch(call);
            throw blank;
        }
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        FileTree tree = await(() -> false); // A group that has stopped can still be exported.
        TreeStream.write(isComparable ? tree.withoutLinks() : tree, out); // Equal states may differ in their links.
        saves.lateWriters.check(call);
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try {
            call.awaitEnd();
        } catch (InterruptedIOException _) {
            return; // The application still writes, so the next start deletes the files.
        }
        set.releaseNow();
        if (!isInPlace()) {
            call.delete();
        }
    }
}
