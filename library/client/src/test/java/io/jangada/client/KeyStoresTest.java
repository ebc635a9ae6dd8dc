// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static io.jangada.client.TestHosts.ADD;
import static io.jangada.client.TestHosts.applied;
import static io.jangada.client.TestHosts.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.jangada.client.service.AdminAccess;
import io.jangada.network.HostPort;
import io.jangada.network.tls.PeerTls;
import io.jangada.network.tls.TestAuthority;
import io.jangada.network.tls.TlsClient;
import io.jangada.network.tls.TlsManagers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** {@link TlsManagers} on hosts, services and clients. */
@Tag("thorough")
class KeyStoresTest {
    private final char[] password = "secret".toCharArray();
    private final Path directory;
    private final TestAuthority ours;
    @RegisterExtension
    final TestHosts hosts;

    KeyStoresTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        ours = new TestAuthority(directory, "ours");
        hosts = new TestHosts(() -> directory);
    }

    @Test
    void aHostWithKeyStoresWorksBesideOneWithPemFiles() throws Exception {
        TlsManagers stores = managers(ours.mutual("one", "127.0.0.1"), ours);
        PeerTls files = ours.mutual("two", "127.0.0.1");
        hosts.open(1, host -> host.mutualTls(stores), service -> service);
        hosts.open(2, host -> host.peerTls(files), service -> service);

        hosts.begin(1, 2);

        assertThat(applied(hosts.client().call(1, ADD))).isOne();
    }

    @Test
    void bothEndsCheckIssuerAndName() throws Exception {
        HostPort address = serve();
        TestAuthority other = new TestAuthority(Files.createDirectory(directory.resolve("other")),
                "other");
        TlsManagers app = managers(ours.mutual("app"), ours);
        TlsClient anonymous = new TlsClient(Optional.of(ours.file()), Optional.empty(),
                TlsClient.Trust.AUTHORITIES);
        TestAuthority namesake = new TestAuthority(directory.resolve("other"), "ours");

        for (var refused : List.of(hosts.client(address, it -> it.tls(anonymous)).call(1, ADD),
                call(address, managers(namesake.mutual("app"), ours)),
                call(address, managers(ours.mutual("guest"), ours)))) {
            assertRefused(refused, Refusal.REJECTED, "refuses this end's certificate");
        }
        assertRefused(call(address, managers(ours.mutual("app"), other)), Refusal.REJECTED,
                "certificate is not accepted");
        assertRefused(call(address, app.withAllowedCommonNames(List.of("x"))), Refusal.REJECTED,
                "\"host\" is not allowed");
        assertThat(applied(call(address, app))).isOne();
    }

    @Test
    void aTrustManagerOfTheApplicationDecidesEachTimeButCannotWaiveTheHostName() throws Exception {
        HostPort address = serve();
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(TestAuthority.keyStore(ours.mutual("app"), password), password);
        Switched trust = new Switched();
        TlsManagers app = TlsManagers.of(keys.getKeyManagers()[0], trust);
        assertRefused(call(address, app), Refusal.REJECTED, "switched off");

        trust.isOn = true;

        assertRefused(call(new HostPort("localhost", address.port()), app), Refusal.REJECTED,
                "localhost");
        assertThat(applied(call(address, app))).isOne();
    }

    @Test
    void mistakesAreNamedAtOnce() throws Exception {
        KeyStore withKey = TestAuthority.keyStore(ours.mutual("app"), password);
        KeyStore withCa = ours.trustStore();
        KeyStore blank = KeyStore.getInstance("PKCS12");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> TlsManagers.of(withCa, password, withKey))
                .withMessageContaining("no private key");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TlsManagers.of(withKey, "typo".toCharArray(), withCa))
                .withMessageContaining("keyPassword");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TlsManagers.of(withKey, password, blank))
                .withMessageContaining("unusable");
        blank.load(null, null);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TlsManagers.of(withKey, password, blank))
                .withMessageContaining("is empty");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TlsManagers.of(new KeyManager() {}, new Switched()))
                .withMessageContaining("X509ExtendedKeyManager");
    }

    private HostPort serve() throws Exception {
        TlsManagers own = managers(ours.mutual("host", "127.0.0.1"), ours)
                .withAllowedCommonNames(List.of("app"));
        hosts.open(1,
                service -> service.mutualTls(own).admin(AdminAccess.certificates(Set.of("app"))));
        hosts.begin(1, 1);
        return hosts.get(1).service().address();
    }

    private TlsManagers managers(PeerTls shown, TestAuthority trusted) throws Exception {
        return TlsManagers.of(TestAuthority.keyStore(shown, password), password,
                trusted.trustStore());
    }

    private CompletableFuture<CallResult> call(HostPort address, TlsManagers tls)
            throws IOException {
        return hosts.client(address, it -> it.mutualTls(tls)).call(1, ADD);
    }

    private static final class Switched implements X509TrustManager {
        private volatile boolean isOn;

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            if (!isOn) {
                throw new CertificateException("switched off");
            }
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
