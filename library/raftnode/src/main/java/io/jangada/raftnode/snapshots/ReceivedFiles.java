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
        Path links = sets.newPath();
        try {
            sets.disk.createDirectories(links);
            for (Manifest.Item file : manifest.files()) {
                sets.disk.link(directory.resolve(file.name()), links.resolve(file.name()));
            }
            sets.disk.syncDirectory(links); // The state machine may rename the whole directory.
            machine.restoreFiles(at(), links);
        } finally {
            sets.delete(links);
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
