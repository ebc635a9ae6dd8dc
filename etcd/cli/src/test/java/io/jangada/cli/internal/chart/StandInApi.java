// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import com.google.gson.Gson;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.jangada.harness.FreePorts;
import io.jangada.network.tls.TestAuthority;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** An API server on loopback that knows the StatefulSet {@code db} and its claims. */
final class StandInApi implements AutoCloseable {
    private final Path account;
    private final HttpsServer server;
    /** The test writes it; the server's thread reads it. */
    private volatile int replicas = 1;

    /** Writes the files of a service account to {@code account}. */
    StandInApi(Path account) throws Exception {
        this.account = account;
        var authority = new TestAuthority(account, "kubernetes");
        Files.copy(authority.file(), account.resolve("ca.crt"));
        Files.writeString(account.resolve("token"), "token");
        Files.writeString(account.resolve("namespace"), "shop");
        char[] password = "password".toCharArray();
        var keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(TestAuthority.keyStore(authority.mutual("api", "localhost"), password), password);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        server = HttpsServer
                .create(new InetSocketAddress("localhost", FreePorts.reserve(1).getFirst()), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        serve("/apis/apps/v1/namespaces/shop/statefulsets/db",
                () -> Map.of("spec", Map.of("replicas", replicas)));
        serve("/api/v1/namespaces/shop/persistentvolumeclaims", () -> Map.of("items",
                Stream.concat(Stream.of("data-db-2-6"),
                        IntStream.range(0, replicas).mapToObj(i -> "data-db-" + i))
                        .map(name -> Map.of("metadata", Map.of("name", name, "uid", name)))
                        .toList()));
        server.start();
    }

    void scale(int count) {
        replicas = count;
    }

    /** The variables of a pod with {@code volume}. */
    Map<String, String> environment(Path volume) {
        return Map.of(PodStart.VARIABLE, account.toString(), PodStart.VOLUME_VARIABLE,
                volume.toString(),
                "KUBERNETES_SERVICE_HOST", "localhost", "KUBERNETES_SERVICE_PORT",
                Integer.toString(server.getAddress().getPort()));
    }

    private void serve(String path, Supplier<Object> body) {
        server.createContext(path, call -> {
            try (call) {
                call.sendResponseHeaders(200, 0);
                call.getResponseBody()
                        .write(new Gson().toJson(body.get()).getBytes(StandardCharsets.UTF_8));
            }
        });
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
