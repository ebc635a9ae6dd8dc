// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.tracing;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.ServerUrl;
import io.jangada.server.internal.net.ClientContext;
import java.io.IOException;
import java.net.URI;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Makes the channel to the collector. It has TLS if a variable names a certificate, as in etcd. */
final class CollectorChannel {
    private CollectorChannel() {}

    /**
     * A channel that connects at its first use.
     *
     * @throws ConfigException if the address or a file is invalid. Without TLS, the spans and headers would travel in clear text
     */
    static ManagedChannel to(ServerUrl collector, OtelVariables variables) throws ConfigException {
        String trusted = variables.ofExporter("CERTIFICATE");
        String certificate = variables.ofExporter("CLIENT_CERTIFICATE");
        String key = variables.ofExporter("CLIENT_KEY");
        if (variables.text(certificate).isPresent() != variables.text(key).isPresent()) {
            throw new ConfigException("set both " + certificate + " and " + key + ", or neither");
        }
        String files = Stream.of(trusted, certificate, key)
                .flatMap(name -> variables.text(name).map(file -> name + "=" + file).stream())
                .collect(Collectors.joining(", "));
        try {
            NettyChannelBuilder channel = NettyChannelBuilder.forAddress(collector.host(),
                    URI.create(collector.text()).getPort());
            if (files.isEmpty()) {
                return channel.usePlaintext().build();
            }
            return channel.sslContext(ClientContext.of(variables.text(trusted).orElse(""),
                    variables.text(certificate).orElse(""), variables.text(key).orElse(""), false))
                    .build();
        } catch (IOException | IllegalArgumentException refused) {
            throw new ConfigException("--distributed-tracing-address"
                    + (files.isEmpty() ? "" : " with " + files) + ": " + refused.getMessage());
        }
    }
}
