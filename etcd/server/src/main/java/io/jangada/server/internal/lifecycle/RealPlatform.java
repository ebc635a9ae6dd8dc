// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.mvcc.rocksdb.RocksBackend;
import io.jangada.network.Network;
import io.jangada.server.StartException;
import io.jangada.server.config.AuditConfig;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.logfiles.LineOutput;
import io.jangada.server.internal.ports.ClientPorts;
import io.jangada.server.internal.ports.Listening;
import io.jangada.server.internal.ports.PeerKeys;
import io.jangada.server.internal.restore.EtcdImport;
import io.jangada.server.internal.sizes.Sizes;
import io.jangada.server.internal.transport.WarmUp;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** The machine that this process runs on. Thread-safe. */
public final class RealPlatform implements Platform {
    private final Sizes sizes = Sizes.ofProcess();
    private final ServerConfig config;
    private final UnaryOperator<Network> wires;
    private final ThreadWorkers workers;

    /** {@code wires} wraps the network to the peers. */
    public RealPlatform(ServerConfig config, UnaryOperator<Network> wires) {
        this.config = config;
        this.wires = wires;
        workers = new ThreadWorkers(config.name(), sizes);
    }

    @Override
    public Workers workers() {
        return workers;
    }

    @Override
    public InstantSource wallClock() {
        return InstantSource.system();
    }

    @Override
    public RandomGenerator newRandom() {
        return new SecureRandom();
    }

    @Override
    public Sizes sizes() {
        return sizes;
    }

    @Override
    public Tuning tuning() {
        return Tuning.NONE;
    }

    @Override
    public void check() throws ConfigException, StartException, IOException {
        RocksBackend.checkPath(config.dataDir());
        if (!DataDirectory.hasMember(config.dataDir()) && !EtcdImport.isDue(config)) {
            config.checkFirstStart();
        }
    }

    @Override
    public void listen(ClientPorts clients) throws StartException {
        checkPeerPorts(config);
        clients.open(workers.clientLoops());
    }

    private static void checkPeerPorts(ServerConfig config) throws StartException {
        for (ServerUrl url : config.listenPeerUrls()) {
            try {
                Listening at = Listening.at(url);
                at.clear();
                at.check();
            } catch (IOException busy) {
                throw new StartException("cannot listen on peer URL " + url + ": "
                        + busy.getMessage(), busy);
            }
        }
    }

    @Override
    public MemberHome openHome(PeerKeys peerKeys) throws StartException, IOException {
        return new FileHome(config, workers, peerKeys, wires);
    }

    @Override
    public LineOutput openAuditLog(AuditConfig audit) throws IOException {
        return LineOutput.open(audit, wallClock());
    }

    @Override
    public void warmUp() {
        WarmUp.run();
    }
}
