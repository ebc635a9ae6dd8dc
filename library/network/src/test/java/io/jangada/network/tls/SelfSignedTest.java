// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SelfSignedTest {
    private static final List<String> HOSTS = List.of("127.0.0.1", "::1", "a.example");

    @TempDir
    Path directory;

    private final ManualClock clock = new ManualClock();

    @Test
    void isMadeOnceAndUsedAgain() throws Exception {
        PeerTls made = SelfSigned.in(directory.resolve("tls"), HOSTS, clock);
        byte[] before = Files.readAllBytes(made.certificateFile());
        clock.pass(SelfSigned.VALIDITY.toSeconds() - 10);

        assertThat(SelfSigned.in(directory.resolve("tls"), HOSTS, clock)).isEqualTo(made);
        assertThat(Files.readAllBytes(made.certificateFile())).isEqualTo(before);
        assertThat(made.trust()).isEqualTo(new PeerTrust.Anyone());
        X509Certificate certificate = TlsFiles.certificates(made.certificateFile()).get(0);
        assertThat(HOSTS).allMatch(AlternativeNames.of(certificate)::include);
    }

    /** Certificates encode times after 2049 in another format. */
    @ParameterizedTest
    @ValueSource(longs = {1, 100 * 365})
    void isSignedByItsKeyForBothEndsAndAllHosts(long days) throws Exception {
        PeerTls made = SelfSigned.in(directory, List.of("m1.example", "127.0.0.1", "::1"),
                Duration.ofDays(days), clock);

        X509Certificate certificate = TlsMaterial.load(made).certificate();
        certificate.verify(certificate.getPublicKey());
        assertThat(certificate.getVersion()).isEqualTo(3);
        assertThat(certificate.getNotAfter().toInstant()).isEqualTo(
                clock.instant().plus(Duration.ofDays(days)).truncatedTo(ChronoUnit.SECONDS));
        assertThat(certificate.getKeyUsage()).startsWith(true).containsOnlyOnce(true);
        assertThat(certificate.getExtendedKeyUsage()).containsExactly(
                KeyPurposeId.id_kp_serverAuth.getId(), KeyPurposeId.id_kp_clientAuth.getId());
        assertThat(certificate.getSubjectAlternativeNames()).containsExactly(
                List.of(GeneralName.dNSName, "m1.example"),
                List.of(GeneralName.iPAddress, "127.0.0.1"),
                List.of(GeneralName.iPAddress, "0:0:0:0:0:0:0:1"));
    }

    @Test
    void isMadeAgainOnceItHasExpired() throws Exception {
        PeerTls made = SelfSigned.in(directory, HOSTS, clock);
        byte[] before = Files.readAllBytes(made.certificateFile());
        clock.pass(SelfSigned.VALIDITY.toSeconds() + 10);

        SelfSigned.in(directory, HOSTS, clock);

        assertThat(Files.readAllBytes(made.certificateFile())).isNotEqualTo(before);
        assertThat(TlsMaterial.load(made).certificate().getNotAfter().toInstant())
                .isAfter(clock.instant());
    }

    @Test
    void isMadeAgainIfItsMakingWasCutShort() throws Exception {
        PeerTls made = SelfSigned.in(directory, HOSTS, clock);
        Files.delete(made.certificateFile());

        SelfSigned.in(directory, HOSTS, clock);

        assertThat(TlsMaterial.load(made)).isNotNull();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
    void onlyTheOwnerReadsTheKey() throws Exception {
        PeerTls made = SelfSigned.in(directory, HOSTS, clock);

        assertThat(Files.getPosixFilePermissions(made.keyFile())).containsExactlyInAnyOrder(
                PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);
    }

    @Test
    void somebodyElsesFilesAreNotReplaced() throws Exception {
        Files.writeString(directory.resolve("cert.pem"), "mine");
        Files.writeString(directory.resolve("key.pem"), "mine");

        assertThatThrownBy(() -> SelfSigned.in(directory, HOSTS, clock))
                .isInstanceOf(TlsFileException.class);
        assertThat(Files.readString(directory.resolve("key.pem"))).isEqualTo("mine");
    }
}
