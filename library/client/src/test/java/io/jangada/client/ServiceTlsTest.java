// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static io.jangada.client.TestHosts.ADD;
import static io.jangada.client.TestHosts.applied;
import static io.jangada.client.TestHosts.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.network.HostPort;
import io.jangada.network.tls.KeyFiles;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import io.jangada.network.tls.TlsClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** TLS between a client and a service. */
@Tag("thorough")
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ServiceTlsTest {
    @TempDir
    Path directory;
    @RegisterExtension
    final TestHosts hosts = new TestHosts(() -> directory);

    @Test
    void bothEndsCheckTheOthersCertificate() throws IOException {
        TestAuthority ours = new TestAuthority(directory, "ours");
        TestAuthority other = new TestAuthority(Files.createDirectory(directory.resolve("other")),
                "other");
        PeerTls own = ours.mutual("host", "127.0.0.1").withAllowedCommonNames(List.of("app"));
        HostPort address = hosts.open(1, it -> it.tls(own)).service().address();
        hosts.begin(1, 1);
        PeerTls app = ours.mutual("app");

        assertRefused(call(address, ours, null), Refusal.REJECTED,
                "refuses this end's certificate");
        assertRefused(call(address, ours, other.mutual("app")), Refusal.REJECTED,
                "refuses this end's certificate");
        assertRefused(call(address, ours, ours.mutual("guest")), Refusal.REJECTED,
                "refuses this end's certificate");
        assertRefused(call(address, other, app), Refusal.REJECTED, "certificate is not accepted");
        assertRefused(call(new HostPort("localhost", address.port()), ours, app), Refusal.REJECTED,
                "localhost");
        assertRefused(hosts.client(address, it -> it).call(1, ADD), Refusal.REJECTED,
                "requires TLS");
        assertRefused(call(hosts.open(2, it -> it).service().address(), ours, app),
                Refusal.REJECTED, "does not speak TLS");
        assertThat(applied(call(address, ours, app))).isOne();
    }

    private CompletableFuture<CallResult> call(HostPort address, TestAuthority trusted,
            @Nullable PeerTls shown) throws IOException {
        var keys = Optional.ofNullable(shown)
                .map(files -> new KeyFiles(files.certificateFile(), files.keyFile()));
        var tls = new TlsClient(Optional.of(trusted.file()), keys, TlsClient.Trust.AUTHORITIES);
        return hosts.client(address, it -> it.tls(tls)).call(1, ADD);
    }
}
