// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;

/** A CA and one certificate for mutual TLS on loopback, which members and clients share. Immutable. */
public final class Certificates {
    /** The servers prefer different ciphers, so the client offers only one for each version of TLS. */
    private static final List<String> CIPHERS = List.of("TLS_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");

    private final Path ca;
    private final Path certificate;
    private final Path key;
    private final JdkSslContext client;

    /** Runs {@code openssl} to create the files in {@code directory}, which must exist. */
    public Certificates(Path directory) throws IOException, InterruptedException {
        create(directory, "ca", "-addext", "basicConstraints=critical,CA:TRUE",
                "-addext", "keyUsage=keyCertSign");
        create(directory, "member", "-CA", "ca.crt", "-CAkey", "ca.key",
                "-addext", "subjectAltName=IP:127.0.0.1,DNS:localhost",
                "-addext", "extendedKeyUsage=serverAuth,clientAuth");
        ca = directory.resolve("ca.crt");
        certificate = directory.resolve("member.crt");
        key = directory.resolve("member.key");
        client = (JdkSslContext) SslContextBuilder.forClient().sslProvider(SslProvider.JDK)
                .trustManager(ca.toFile()).keyManager(certificate.toFile(), key.toFile())
                .ciphers(CIPHERS)
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        ApplicationProtocolNames.HTTP_2))
                .build();
    }

    private static void create(Path directory, String name, String... options)
            throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of("openssl", "req", "-x509", "-config",
                "/dev/null", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-noenc",
                "-subj", "/CN=" + name, "-keyout", name + ".key", "-out", name + ".crt"));
        words.addAll(List.of(options));
        Process openssl = new ProcessBuilder(words).directory(directory.toFile())
                .redirectErrorStream(true).start();
        String output = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (openssl.waitFor() != 0) {
            throw new IOException("openssl failed; version 3 is required: " + output);
        }
    }

    /** The flags with which a member requires certificates from clients and peers. */
    public List<String> serverFlags() {
        return Stream.of("--", "--peer-")
                .flatMap(side -> Stream.of(side + "cert-file=" + certificate,
                        side + "key-file=" + key, side + "trusted-ca-file=" + ca,
                        side + "client-cert-auth"))
                .toList();
    }

    /** The flags with which etcdctl connects to a member. */
    public List<String> clientFlags() {
        return List.of("--cacert=" + ca, "--cert=" + certificate, "--key=" + key);
    }

    /** The TLS context of a client. */
    public SSLContext clientContext() {
        return client.context();
    }

    Path ca() {
        return ca;
    }

    Path certificate() {
        return certificate;
    }

    Path key() {
        return key;
    }

    JdkSslContext client() {
        return client;
    }
}
