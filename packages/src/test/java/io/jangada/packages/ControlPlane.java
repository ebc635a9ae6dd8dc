// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages;

import com.fasterxml.jackson.databind.JsonNode;
import io.jangada.harness.FreePorts;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The real API server and controller manager of Kubernetes, on loopback. The API server stores its data in a member. Thread-safe. */
final class ControlPlane implements AutoCloseable {
    private final Path folder;
    private final int port = FreePorts.reserve(1).getFirst();
    private final int proxyPort = FreePorts.reserve(1).getFirst();
    private final String store = Member.freeUrl();
    private final TestAuthority authority;
    private final List<Member> programs = new ArrayList<>();

    ControlPlane(Path folder) throws IOException {
        this.folder = folder;
        this.authority = new TestAuthority(folder, "kubernetes");
    }

    /** Commas separate the {@code names}. Close the result to stop the controllers early. */
    Member startControllers(String names) throws IOException {
        return start("kube-controller-manager", configFlag(), "--controllers=" + names,
                "--leader-elect=false", "--secure-port=0");
    }

    void startWithoutControllers() throws IOException, InterruptedException {
        Map<String, String> variables = new HashMap<>(Member.serving(store));
        variables.put("JANGADA_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        programs.add(new Member(List.of(Built.ETCD, "--data-dir=" + folder.resolve("store")),
                variables, folder.resolve("store.log")));
        programs.getLast().await(store + "/readyz");

        PeerTls serving = authority.mutual("api", "127.0.0.1");
        String token = UUID.randomUUID().toString();
        Path tokens = Files.writeString(folder.resolve("tokens"),
                token + ",admin,1,system:masters");
        Files.writeString(folder.resolve("config"),
                """
                        current-context: test
                        contexts: [{name: test, context: {cluster: test, user: admin}}]
                        clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: "%s"}}]
                        users: [{name: admin, user: {token: "%s"}}]
                        """
                        .formatted(port, authority.file(), token));
        Member api = start("kube-apiserver", "--etcd-servers=" + store, "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
                "--secure-port=" + port,
                "--tls-cert-file=" + serving.certificateFile(),
                "--tls-private-key-file=" + serving.keyFile(),
                "--token-auth-file=" + tokens, "--authorization-mode=RBAC",
                "--service-account-issuer=https://127.0.0.1",
                "--service-account-key-file=" + serving.certificateFile(),
                "--service-account-signing-key-file=" + serving.keyFile(),
                "--service-cluster-ip-range=10.96.0.0/16");
        start("kubectl", configFlag(), "proxy", "--port=" + proxyPort);
        api.await("http://127.0.0.1:" + proxyPort + "/readyz");
    }

    private Member start(String... command) throws IOException {
        programs.add(new Member(List.of(command), Map.of(), folder.resolve(command[0] + ".log")));
        return programs.getLast();
    }

    /** The client URL of the member. */
    String store() {
        return store;
    }

    /** The flag that leads {@code helm} and {@code kubectl} here. */
    String configFlag() {
        return "--kubeconfig=" + folder.resolve("config");
    }

    /** Calls the API as its administrator. A refusal is an {@link IOException}. */
    JsonNode call(String method, String path, Map<String, ?> body)
            throws IOException, InterruptedException {
        return Http.call(method, "http://127.0.0.1:" + proxyPort + path, body);
    }

    @Override
    public void close() {
        programs.reversed().forEach(Member::close);
    }
}
