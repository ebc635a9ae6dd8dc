// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.network.tcp.TcpLimits;
import io.jangada.network.tcp.TcpRuntime;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.DirectoryMove;
import io.jangada.server.internal.ports.MemberTls;
import io.jangada.server.internal.ports.PeerInquiry;
import io.jangada.server.internal.ports.PeerKeys;
import io.jangada.server.internal.restore.EtcdImport;
import io.jangada.server.internal.restore.ForcedCluster;
import io.jangada.server.internal.text.StartErrors;
import io.jangada.wal.disk.DirectoryLock;
import io.jangada.wal.disk.FileDisk;
import io.jangada.wal.internal.SegmentNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Reads the data and asks the other members as a start would, for {@code jangada doctor}. It changes no file. Each method blocks. Immutable.
 *
 * @param config of the member
 */
public record StartRehearsal(ServerConfig config) {

    /**
     * Reads the member's data, or the data of etcd that a start would import. The member cannot start meanwhile.
     *
     * @return a line for each damaged part that the other members would replace
     * @throws StartException with the line of a start, if that would refuse the data
     */
    public List<String> checkData() throws StartException {
        try {
            if (EtcdImport.isDue(config)) {
                EtcdImport.check(config);
                return List.of();
            }
            StateRepair.requireVolumesOfNewMember(config);
            if (!DataDirectory.hasMember(config.dataDir())
                    && SegmentNames.hasSegment(new FileDisk(), config.walDir())) {
                return List.of(StateRepair.MISMATCH + config.walDir() + " has a log, but "
                        + config.dataDir() + " has no member. The start may fail");
            }
            return ofMember(() -> StoredData.check(config));
        } catch (IOException | RuntimeException | LinkageError failed) {
            throw StartErrors.because(failed, config);
        }
    }

    /**
     * Checks the data for {@code --force-new-cluster}. It does not apply the log, so it misses a log that ends without this member.
     *
     * @throws StartException with the line of a start, if that would be refused
     */
    public void checkForcing() throws StartException {
        try {
            List<String> _ = ofMember(() -> {
                ForcedCluster.check(config, DataDirectory.read(config.dataDir()));
                return List.of();
            });
        } catch (IOException failed) {
            throw StartErrors.because(failed, config);
        }
    }

    private interface Reading {
        List<String> run() throws StartException, IOException;
    }

    /* A member that started in the meantime would change the files, and they would seem damaged. */
    private List<String> ofMember(Reading reading) throws StartException, IOException {
        if (!DataDirectory.hasMember(config.dataDir())) {
            return List.of();
        }
        Optional<DirectoryLock> lock = DataDirectory.lockIfUsed(config.dataDir());
        try {
            return reading.run();
        } finally {
            if (lock.isPresent()) {
                lock.get().close();
            }
        }
    }

    /**
     * Asks the other members, or the discovery registry, what a first start asks them. It asks once, and registers nothing.
     *
     * @throws StartException with the line of a start, if their answers would end it
     */
    public void checkJoining() throws StartException {
        try {
            Path selfSigned = Files.createTempDirectory("jangada-doctor-");
            TcpRuntime runtime = TcpRuntime.standalone();
            try {
                PeerKeys keys = new MemberTls(config, runtime.blocking(), selfSigned).peers();
                new FirstStart(config, new PeerInquiry(keys, TcpLimits.DEFAULTS, runtime),
                        Joining.Patience.ONE_ROUND).look();
            } finally {
                runtime.shutdown();
                DirectoryMove.delete(selfSigned);
            }
        } catch (IOException failed) {
            throw StartErrors.because(failed, config);
        }
    }
}
