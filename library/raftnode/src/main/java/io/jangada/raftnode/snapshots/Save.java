// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.StateSnapshot;
import io.jangada.wal.disk.DiskFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/** A save that is written, but not yet durable. Unless it is persisted, closing deletes it. One thread at a time uses it. */
final class Save implements StateSnapshot {
    private final Saves saves;
    private final SharedSet set;
    private final AppliedState at;
    private FileTree tree;
    private boolean isClosed;

    Save(Saves saves, Path directory, AppliedState at, FileTree tree) {
        this.saves = saves;
        this.at = at;
        this.tree = tree;
        set = new SharedSet(saves.sets, directory);
    }

    @Override
    public AppliedState at() {
        return at;
    }

    @Override
    public void persist() throws IOException {
        saves.commit(set, prepare(), tree);
    }

    private Manifest prepare() throws NotSavedException {
        try {
            tree = tree.withChecksums(saves::isClosed);
            var manifest = new Manifest(saves.sets.clusterId, saves.sets.group, at, tree.items(),
                    true);
            try (DiskFile file = saves.sets.disk.create(FileSets.draftOf(set.directory()))) {
                file.write(manifest.encode().asByteBuffer(), 0);
            }
            return manifest;
        } catch (IOException failed) {
            throw new NotSavedException(failed);
        }
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        tree = tree.withChecksums(() -> false); // A group that has stopped can still be exported.
        tree.writeTo(out);
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            set.releaseNow();
        }
    }
}
