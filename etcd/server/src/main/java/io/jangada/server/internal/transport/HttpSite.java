// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport;

import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.ServerOptions;
import io.jangada.server.config.TlsConfig;
import io.jangada.server.internal.console.Console;
import io.jangada.server.internal.console.ConsoleFiles;
import io.jangada.server.internal.health.MemberView;
import io.jangada.server.internal.health.ReportService;
import io.jangada.server.internal.member.LocalMember;
import io.jangada.server.internal.metrics.ServerMetrics;
import io.jangada.server.internal.transport.calls.Listings;
import io.jangada.server.internal.transport.endpoints.ChecksEndpoint;
import io.jangada.server.internal.transport.endpoints.ConsoleEndpoint;
import io.jangada.server.internal.transport.endpoints.ConsoleUsers;
import io.jangada.server.internal.transport.endpoints.HealthEndpoint;
import io.jangada.server.internal.transport.endpoints.MemberCheck;
import io.jangada.server.internal.transport.endpoints.MetricsEndpoint;
import io.jangada.server.internal.transport.endpoints.ReportEndpoint;
import io.jangada.server.internal.transport.endpoints.VarsEndpoint;
import io.jangada.server.internal.transport.exchange.HttpAccess;
import io.jangada.server.internal.transport.exchange.HttpEndpoint;
import io.jangada.server.internal.transport.exchange.HttpExchange;
import io.jangada.server.internal.transport.exchange.HttpRoutes;
import io.jangada.server.internal.transport.gateway.Gateway;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Everything that a member serves over HTTP: health, version, metrics, and the JSON API. Thread-safe. */
public final class HttpSite implements AutoCloseable {
    private static final String V3 = "/v3/";
    private static final int FRAME_BYTES = 512 << 10;

    private final LocalChannel services;
    private final HttpPipeline clients;
    private final HttpPipeline metricsOnly;
    private final ReportEndpoint findings = new ReportEndpoint();
    private final ReportEndpoint view = new ReportEndpoint();

    /** The site of one member, with its {@code options}. It shows {@code metrics}, and counts the probes there. */
    public HttpSite(ServerConfig config, ServerOptions options,
            Supplier<Optional<LocalMember>> member, ServerMetrics metrics, LocalChannel services,
            Optional<Console> console) {
        int messageBytesMax = config.maxRequestBytes() + FRAME_BYTES;
        // In JSON, bytes are encoded as Base64, which is longer by a third.
        int bodyBytesMax = (int) Math.min(Integer.MAX_VALUE, messageBytesMax * 4L / 3);
        this.services = services;
        HttpAccess access = new HttpAccess(config.http());
        Duration stallTimeout = config.limits().stallTimeout();
        Map<String, HttpEndpoint> all = probes(member, metrics);
        all.put(MemberView.PATH, view::respond);
        this.metricsOnly = new HttpPipeline(access, HttpRoutes.of(new TreeMap<>(all)), FRAME_BYTES,
                stallTimeout);
        all.put(ReportService.PATH, findings::respond);
        all.put("/version", HttpSite::version);
        all.put("/debug/vars", new VarsEndpoint(member));
        Gateway gateway = config.http().gateway()
                ? services.gateway(bodyBytesMax)
                : null;
        HttpRoutes routes = gateway == null ? HttpRoutes.of(all) : new HttpRoutes(all, V3, gateway);
        ConsoleUsers users = new ConsoleUsers(
                options.consoleCertAuth() && config.tls().users() == TlsConfig.CertificateUse.USER,
                config.http().console());
        HttpEndpoint site = console.<HttpEndpoint>map(
                one -> new ConsoleEndpoint(one, new ConsoleFiles(), users, gateway, routes))
                .orElse(routes);
        this.clients = new HttpPipeline(access, site, bodyBytesMax, stallTimeout);
    }

    private static Map<String, HttpEndpoint> probes(Supplier<Optional<LocalMember>> member,
            ServerMetrics metrics) {
        Map<String, HttpEndpoint> probes = new TreeMap<>();
        probes.put("/health", new HealthEndpoint(member, metrics::healthTold));
        probes.put("/metrics", new MetricsEndpoint(metrics::text));
        probes.putAll(new ChecksEndpoint("livez", member, List.of(MemberCheck.SERIALIZABLE_READ),
                metrics::checked).paths());
        probes.putAll(
                new ChecksEndpoint("readyz", member, List.of(MemberCheck.values()),
                        metrics::checked)
                        .paths());
        return probes;
    }

    /** Answers {@code /health/findings} with the JSON from {@code source}, from now on. */
    public void showFindings(Supplier<CompletableFuture<String>> source) {
        findings.show(source);
    }

    /** Answers {@code /health/member} with the JSON from {@code source}, from now on. The source must not block. */
    public void showView(Supplier<String> source) {
        view.show(() -> CompletableFuture.completedFuture(source.get()));
    }

    private static void version(HttpExchange exchange) {
        if (exchange.isGet()) {
            exchange.send(HttpResponseStatus.OK, HttpExchange.JSON, Listings.VERSION);
        }
    }

    /** The pipeline for clients. */
    public HttpPipeline clients() {
        return clients;
    }

    /** The pipeline for ports with metrics and health checks only. */
    public HttpPipeline metricsOnly() {
        return metricsOnly;
    }

    /** Ends the calls of the JSON API. */
    @Override
    public void close() {
        services.close();
    }
}
