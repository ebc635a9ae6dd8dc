// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.api.auth.UserAddOptions;
import io.jangada.api.etcd.AuthUserAddRequest;
import io.jangada.harness.FreePorts;
import io.jangada.harness.Polling;
import io.jangada.network.tls.TestAuthority;
import io.jangada.toolclient.connection.ClientTls;
import io.jangada.toolclient.connection.Credentials;
import io.jangada.toolclient.connection.EtcdClient;
import io.jangada.toolclient.fixture.OneMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients with certificates, and clients of etcd's API version 2. */
@Tag("thorough")
@Tag("moves")
class MovedClientsIT extends TwoClusters {
    private final Path files;
    private final List<String> urls = FreePorts.reserve(2).stream()
            .map(port -> "https://127.0.0.1:" + port).toList();

    MovedClientsIT(@TempDir Path folder) throws IOException {
        super(folder);
        files = folder;
    }

    @Test
    void checkAndFollowWarnOfVersion2() throws IOException {
        assertThat(run("check", etcd).succeeds()).doesNotContain("v2");
        assumeTrue(etcd.side().status().getVersion().matches("3\\.[45]\\..*"),
                "needs etcd 3.4 or 3.5");
        etcd.stop();
        etcd.start("--enable-v2");

        assertThat(run("check", etcd).succeeds()).containsPattern("warning +api .*--enable-v2");
        assertThat(follow(etcd).says("--enable-v2")).isTrue();
    }

    @Test
    void switchRefusesToLockOutAUserWithoutAPassword() throws IOException {
        etcd.addUsers();
        etcd.side().auth().userAdd(AuthUserAddRequest.newBuilder().setName("orders")
                .setOptions(UserAddOptions.newBuilder().setNoPassword(true)).build());
        issueCertificates();
        restart(etcd, "--client-cert-auth");
        restart(jangada, "--client-cert-auth=false");
        List<String> lines = new ArrayList<>();
        try (EtcdClient from = client(etcd); EtcdClient to = client(jangada)) {
            Move move = Move.of(from, to, files, lines::add);
            new Check(move).run(Duration.ofMillis(10));
            assertThat(lines).anyMatch(line -> line.matches("warning.*--client-cert-auth.*"));
            follow(etcd).close();
            Switch change = new Switch(move, Polling.PATIENCE, Polling.PATIENCE);

            assertThatThrownBy(() -> change.run(false, Switch.LeaseWait.WAIT))
                    .hasMessageContainingAll(
                            "orders",
                            "--client-cert-auth");

            assertThat(etcd.side().alarms()).isEmpty();
            restart(jangada, "--client-cert-auth");
            change.run(false, Switch.LeaseWait.WAIT);

            restart(etcd, "--client-cert-auth=false");
            follow(jangada).close();
            Switch back = new Switch(Move.of(to, from, files, lines::add), Polling.PATIENCE,
                    Polling.PATIENCE);
            assertThatThrownBy(() -> back.run(false, Switch.LeaseWait.WAIT))
                    .hasMessageContainingAll(
                            "orders",
                            "--client-cert-auth");
        }
    }

    @Test
    void clientUsesTheLastValidTlsFiles() throws IOException {
        issueCertificates();
        try (EtcdClient client = client(jangada)) {
            issueCertificates();
            restart(jangada, "--client-cert-auth");
            assertThat(client.logIn(url(jangada))).isPresent();

            issueCertificates();
            restart(jangada, "--client-cert-auth");
            assertThat(client.metrics(url(jangada))).isPresent();

            Files.writeString(Path.of(file("key")), "half written");
            assertThat(client.metrics(url(jangada))).isPresent();
        }
    }

    /* Each call writes the same files, with a new CA. */
    private void issueCertificates() throws IOException {
        new TestAuthority(files, "any").mutual("any", "127.0.0.1");
    }

    private String file(String kind) {
        return files.resolve("any-" + kind + ".pem").toString();
    }

    private String url(OneMember member) {
        return urls.get(member.equals(etcd) ? 0 : 1);
    }

    /* The member gets a second client port, with TLS. */
    private void restart(OneMember member, String flag) throws IOException {
        member.stop();
        member.start(flag, "--listen-client-urls=http://" + member.endpoint() + "," + url(member),
                "--trusted-ca-file=" + file("ca"), "--cert-file=" + file("cert"),
                "--key-file=" + file("key"));
    }

    private EtcdClient client(OneMember member) {
        return member.side().client().of(List.of(url(member)),
                new ClientTls(file("ca"), file("cert"), file("key"), false, true),
                new Credentials("root", "secret", ""));
    }
}
