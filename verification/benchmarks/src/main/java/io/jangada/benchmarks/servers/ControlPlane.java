// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.servers;

import io.jangada.harness.FreePorts;
import io.jangada.harness.LoggedProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The API server, controller manager and scheduler of Kubernetes, from PATH. They listen on loopback and have no nodes. Main thread. */
final class ControlPlane implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final Path home;
    private final Certificates tls;
    private final int port = FreePorts.reserve(1).getFirst();
    private final Client api;
    private final List<LoggedProcess> programs = new ArrayList<>();

    /** A control plane that does not run yet. It keeps its files and logs in {@code home}. */
    ControlPlane(Path home, Certificates tls) throws IOException {
        this.home = home;
        this.tls = tls;
        api = new Client("https://127.0.0.1:" + port, 0, tls);
    }

    /** Returns when the controller manager and the scheduler hold their leases. */
    void start(Cluster store) throws IOException, InterruptedException {
        launch("kube-apiserver", List.of("--etcd-servers=" + String.join(",", store.clientUrls()),
                "--etcd-cafile=" + tls.ca(), "--etcd-certfile=" + tls.certificate(),
                "--etcd-keyfile=" + tls.key(),
                "--bind-address=127.0.0.1", "--secure-port=" + port,
                "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
                "--client-ca-file=" + tls.ca(), "--tls-cert-file=" + tls.certificate(),
                "--tls-private-key-file=" + tls.key(),
                "--service-account-issuer=https://127.0.0.1",
                "--service-account-key-file=" + tls.certificate(),
                "--service-account-signing-key-file=" + tls.key(),
                "--service-cluster-ip-range=10.96.0.0/16"));
        await("/readyz");
        Path config = Files.writeString(home.resolve("kubeconfig"),
                """
                        current-context: local
                        contexts: [{name: local, context: {cluster: local, user: member}}]
                        clusters: [{name: local, cluster: {server: "https://127.0.0.1:%d", certificate-authority: "%s"}}]
                        users: [{name: member, user: {client-certificate: "%s", client-key: "%s"}}]
                        """
                        .formatted(port, tls.ca(), tls.certificate(), tls.key()));
        startElected("kube-controller-manager", "--kubeconfig=" + config,
                "--flex-volume-plugin-dir=" + home.resolve("plugins"));
        startElected("kube-scheduler", "--kubeconfig=" + config);
    }

    /* The long lease outlasts a busy disk. The program still renews it at the default interval. */
    private void startElected(String program, String... ownFlags)
            throws IOException, InterruptedException {
        launch(program,
                Stream.concat(Stream.of(ownFlags),
                        Stream.of("--secure-port=0", "--leader-elect-lease-duration=3m",
                                "--leader-elect-renew-deadline=2m"))
                        .toList());
        await("/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/" + program);
    }

    private void launch(String program, List<String> flags) throws IOException {
        programs.add(LoggedProcess.atFullSpeed(home.resolve(program + ".log"))
                .start(List.of(program), flags));
    }

    private void await(String path) throws IOException, InterruptedException {
        long endNanos = System.nanoTime() + PATIENCE.toNanos();
        while (api.get(path).isEmpty()) {
            requireRunning();
            if (System.nanoTime() - endNanos > 0) {
                throw new IOException("the API server does not serve " + path + " after "
                        + PATIENCE.toSeconds() + " s; the logs are in " + home);
            }
            Thread.sleep(PAUSE);
        }
    }

    /** Throws if a program has exited. */
    void requireRunning() throws IOException {
        for (LoggedProcess program : programs) {
            if (!program.isAlive()) {
                throw new IOException(program.lastLogged());
            }
        }
    }

    @Override
    public void close() {
        programs.reversed().forEach(LoggedProcess::close);
    }
}
