// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static java.util.Objects.requireNonNull;

import com.google.gson.Gson;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.jangada.harness.FreePorts;
import io.jangada.network.tls.TestAuthority;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** An API server on loopback that knows the StatefulSet {@code db} and its claims. */
final class StandInApi implements AutoCloseable {
    private final Path account;
    private final HttpsServer server;
    /** The number of replicas at each resource version. The test appends to it; the server's thread reads it. */
    private final List<Integer> versions = new CopyOnWriteArrayList<>(List.of(1));
    /** The test writes it; the server's thread runs it. */
    private volatile Runnable afterRequest = () -> {};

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
                _ -> Map.of("spec", Map.of("replicas", versions.getLast())));
        serve("/api/v1/namespaces/shop/persistentvolumeclaims", this::claims);
        server.start();
    }

    void scale(int count) {
        versions.add(count);
    }

    void afterEachRequest(Runnable action) {
        afterRequest = action;
    }

    /** Like a namespace with too many claims, it lists only single names. */
    private Object claims(Map<String, String> query) {
        String name = requireNonNull(query.get("fieldSelector")).replace("metadata.name=", "");
        int version = "Exact".equals(query.get("resourceVersionMatch"))
                ? Integer.parseInt(requireNonNull(query.get("resourceVersion")))
                : versions.size();
        return Map.of("metadata", Map.of("resourceVersion", Integer.toString(version)), "items",
                IntStream.range(0, versions.get(version - 1)).mapToObj(i -> "data-db-" + i)
                        .filter(name::equals)
                        .map(found -> Map.of("metadata", Map.of("name", found, "uid", found)))
                        .toList());
    }

    /** The variables of a pod with {@code volume}. */
    Map<String, String> environment(Path volume) {
        return Map.of(PodStart.VARIABLE, account.toString(), PodStart.VOLUME_VARIABLE,
                volume.toString(),
                "KUBERNETES_SERVICE_HOST", "localhost", "KUBERNETES_SERVICE_PORT",
                Integer.toString(server.getAddress().getPort()));
    }

    private void serve(String path, Function<Map<String, String>, Object> answer) {
        server.createContext(path, call -> {
            try (call) {
                Map<String, String> query = new HashMap<>();
                new QueryStringDecoder(call.getRequestURI()).parameters()
                        .forEach((name, values) -> query.put(name, values.getFirst()));
                String body = new Gson().toJson(answer.apply(query));
                afterRequest.run();
                call.sendResponseHeaders(200, 0);
                call.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
            }
        });
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
