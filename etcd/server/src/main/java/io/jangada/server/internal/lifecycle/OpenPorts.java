// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.lifecycle;

import io.jangada.network.tls.TlsContexts;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.TlsConfig;
import io.jangada.server.internal.console.Console;
import io.jangada.server.internal.metrics.ServerMetrics;
import io.jangada.server.internal.ports.ClientPorts;
import io.jangada.server.internal.rpc.GatedRegistry;
import io.jangada.server.internal.transport.HttpSite;
import io.jangada.server.internal.transport.LocalChannel;
import io.jangada.server.internal.transport.calls.ClientChannels;
import java.io.IOException;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first step of a start: the client ports, and the parts that answer there. Calls wait until {@link Serving} opens the registry. The
 * ports come first, so that a member whose port is in use writes no data. For the starting thread.
 */
record OpenPorts(ClientPorts clients, GatedRegistry registry, HttpSite site, Console console,
        ClientChannels channels) {
    private static final Logger LOGGER = LoggerFactory.getLogger(OpenPorts.class);

    /** Opens the client ports, and checks that the peer ports are free. */
    static OpenPorts open(SharedParts shared) throws StartException, IOException {
        ServerConfig config = shared.config();
        config.tlsNotes().forEach(LOGGER::warn);
        TlsContexts tls = shared.tls().clients().orElse(null);

        ServerMetrics metrics = shared.metrics();
        GatedRegistry registry = new GatedRegistry();
        Console console = new Console(config.http(), metrics);
        HttpSite site = new HttpSite(config, shared.options(), shared.member(), metrics,
                new LocalChannel(registry, metrics.grpc()),
                Optional.of(console).filter(Console::isOn));
        ClientChannels channels = new ClientChannels(shared.scheduler(), shared.auth(),
                config.tls().users() == TlsConfig.CertificateUse.USER);
        ClientPorts clients = shared.teardown().own(new ClientPorts(config,
                registry, metrics.grpc(), site, tls, channels));
        shared.platform().listen(clients);
        shared.teardown().beginWith(clients::leave);
        return new OpenPorts(clients, registry, site, console, channels);
    }
}
