// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.storage;

import io.jangada.raftnode.DamagedLog;
import io.jangada.raftnode.peers.AddressFile;
import io.jangada.wal.Wal;
import io.jangada.wal.WalConfig;
import io.jangada.wal.WalCorruptException;
import io.jangada.wal.WalIdentity;
import io.jangada.wal.disk.Disk;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.concurrent.Executor;

/** Opens the log of a host, with the arguments of {@link Wal#openLazily}. For the thread that opens the host. */
public record WalOpener(Disk disk, Path directory, WalConfig config, WalIdentity identity,
        Executor background) {

    private static final Logger LOGGER = System.getLogger(WalOpener.class.getName());

    /**
     * Opens the log. If it is damaged and peers can repair this member, sets it aside and opens an empty one.
     *
     * @param peersDirectory has the address files, which tell whether this member is the only voter of a group
     * @throws WalCorruptException if the log is damaged and stays in place
     */
    public Wal open(DamagedLog ifDamaged, Path peersDirectory) throws IOException {
        try {
            return openOnce();
        } catch (WalCorruptException maybe) {
            LOGGER.log(Level.WARNING,
                    "the WAL seems corrupt, reading it again in case the error was temporary",
                    maybe);
        }
        try { // The disk may have failed for a moment.
            return openOnce();
        } catch (WalCorruptException damaged) {
            if (ifDamaged == DamagedLog.REFUSE
                    || AddressFile.anyOfOnlyVoter(disk, peersDirectory)) {
                throw damaged;
            }
            int count = Wal.setAside(disk, directory);
            LOGGER.log(Level.ERROR,
                    "the log was damaged and is set aside, the peers repair this member segments="
                            + count
                            + " hint=\"this member waits for a leader to repair it."
                            + " The corrupt WAL files are kept; check the disk\"",
                    damaged);
            return openOnce();
        }
    }

    private Wal openOnce() throws IOException {
        return Wal.openLazily(disk, directory, config, identity, background);
    }
}
