// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.overload;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** The PEM files with which a client or a member takes part in mutual TLS. */
record Identity(Path caFile, Path certificateFile, Path keyFile) {

    List<String> memberFlags() {
        return Stream.of("--", "--peer-")
                .flatMap(prefix -> Stream.of(prefix + "trusted-ca-file=" + caFile,
                        prefix + "cert-file=" + certificateFile, prefix + "key-file=" + keyFile,
                        prefix + "client-cert-auth"))
                .toList();
    }

    JdkSslContext clientTls() throws SSLException {
        return (JdkSslContext) GrpcSslContexts
                .configure(SslContextBuilder.forClient(), SslProvider.JDK)
                .trustManager(caFile.toFile())
                .keyManager(certificateFile.toFile(), keyFile.toFile()).build();
    }
}
