// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.snapshots;

import io.jangada.raftnode.AppliedState;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.state.ReceivedSnapshot;
import java.io.IOException;
import java.nio.file.Path;

/** A set of files from another member. Immutable. */
record ReceivedFiles(FileSets sets, Path directory, Manifest manifest) implements ReceivedSnapshot {

    @Override
    public AppliedState at() {
        return manifest.at();
    }

    /*
     * The log already begins after this snapshot. If the state machine had moved half of the only files before a crash, the member would
     * have lost its state. So the state machine gets links.
     */
    @Override
    public void restoreInto(StateMachine<?> machine) throws IOException {
        if (sets.saves != null) {
            sets.saves.replace(at(), (disk, save) -> {
                linkInto(save);
                return FileTree.in(disk, save, manifest.files());
            });
            machine.restoreFiles(at(), directory);
            return;
        }
        Path links = sets.newPath();
        try {
            sets.disk.createDirectories(links);
            linkInto(links);
            sets.disk.syncDirectory(links); // The state machine may rename the whole directory.
            machine.restoreFiles(at(), links);
        } finally {
            sets.delete(links);
        }
    }

    private void linkInto(Path links) throws IOException {
        for (Manifest.Item item : manifest.files()) {
            if (item.isDirectory()) {
                sets.disk.createDirectories(links.resolve(item.name()));
            } else {
                sets.disk.link(directory.resolve(item.name()), links.resolve(item.name()));
            }
        }
    }

    @Override
    public void release() {
        sets.deleteLater(directory);
    }

    @Override
    public String toString() {
        return directory + "[" + at().last() + ", " + manifest.files().size() + " files]";
    }
}
