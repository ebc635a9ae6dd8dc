// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.server.StartException;
import io.jangada.server.config.Bootstrap;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.InitialClusterState;
import io.jangada.server.config.RegistryConfig;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.PeerUrlsFile;
import io.jangada.server.internal.discovery.DiscoveryException;
import io.jangada.server.internal.discovery.Registry;
import io.jangada.server.internal.discovery.SrvRecords;
import io.jangada.server.internal.ports.PeerInquiry;
import io.jangada.server.internal.ports.PeerSchemes;
import java.util.stream.Collectors;

/**
 * Determines the identity of a member with a new data directory: it founds a cluster, or was added to one. Blocks while it asks other
 * members. For the starting thread.
 *
 * @param config of the member
 * @param inquiry asks the other members, which may belong to an existing cluster
 * @param patience how long to wait for them
 */
record FirstStart(ServerConfig config, PeerInquiry inquiry, Joining.Patience patience)
        implements
            DataDirectory.Beginning {

    FirstStart(ServerConfig config, PeerInquiry inquiry) {
        this(config, inquiry, Joining.Patience.DEFAULT);
    }

    @Override
    public void check() throws StartException {
        if (config.initialClusterState() == InitialClusterState.EXISTING
                && config.bootstrap() instanceof Bootstrap.InitialCluster) {
            joining(config).check();
        }
    }

    @Override
    public DataDirectory.Identity identity() throws StartException {
        ServerConfig complete = discovered();
        if (config.initialClusterState() == InitialClusterState.EXISTING) {
            return joining(complete).identity();
        }
        return joining(complete).founder(DataDirectory.Identity.of(complete));
    }

    @Override
    public boolean hasSchemeOf(String peerUrl) {
        return PeerUrlsFile.isTls(peerUrl) == PeerSchemes.listensWithTls(config);
    }

    /** Throws if {@link #identity} would be refused now. It only asks: it does not register this member. */
    void look() throws StartException {
        check();
        if (config.bootstrap() instanceof Bootstrap.Registry registry) {
            requireNewCluster();
            try {
                new Registry(registry.config()).check(DataDirectory.Identity.of(config).memberId());
            } catch (DiscoveryException refused) {
                throw new StartException(String.valueOf(refused.getMessage()), refused);
            }
        } else {
            DataDirectory.Identity _ = identity();
        }
    }

    private Joining joining(ServerConfig complete) {
        return new Joining(complete, inquiry, patience);
    }

    /* The configuration with the initial cluster. If the flags do not list the members, they come from a discovery registry or from DNS. */
    private ServerConfig discovered() throws StartException {
        try {
            return switch (config.bootstrap()) {
                case Bootstrap.InitialCluster _ -> config;
                case Bootstrap.Registry registry -> config
                        .withInitialCluster(joinRegistry(registry.config()));
                case Bootstrap.Dns dns -> config.withInitialCluster(new SrvRecords(dns)
                        .initialCluster(config.name(), config.initialAdvertisePeerUrls()));
            };
        } catch (DiscoveryException | ConfigException failed) {
            throw new StartException(String.valueOf(failed.getMessage()), failed);
        }
    }

    private void requireNewCluster() throws StartException {
        if (config.initialClusterState() != InitialClusterState.NEW) {
            throw new StartException("--initial-cluster-state is existing, but --discovery-token"
                    + " is for new clusters: to join an existing cluster, list its members in --initial-cluster instead");
        }
    }

    private String joinRegistry(RegistryConfig registry) throws DiscoveryException, StartException {
        requireNewCluster();
        return new Registry(registry).join(DataDirectory.Identity.of(config).memberId(),
                config.initialAdvertisePeerUrls().stream()
                        .map(url -> config.name() + "=" + url)
                        .collect(Collectors.joining(",")));
    }
}
