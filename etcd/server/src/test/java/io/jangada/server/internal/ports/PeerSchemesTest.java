// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.ports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.network.HostPort;
import io.jangada.network.tls.TlsOptions;
import io.jangada.server.StartException;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.TlsConfig;
import io.jangada.server.config.TlsSide;
import io.jangada.server.internal.datadir.DataDirectory;
import io.jangada.server.internal.datadir.PeerUrlsFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The member m1 of three. A pattern has one letter for each member: {@code s} for TLS, {@code p} for plain text, {@code b} for both. */
class PeerSchemesTest {
    private final Path data;
    private final Path directory;

    PeerSchemesTest(@TempDir Path data) throws Exception {
        this.data = data;
        directory = Files.createDirectory(data.resolve("member"));
    }

    @ParameterizedTest
    @CsvSource({"s, ppp, sss", "s, sps, sss", "s, pss, sss", "b, spp, sss", "p, sss, ppp",
        "p, psp, ppp"})
    void upgradeChangesNoLink(char listens, String stored, String links) throws Exception {
        for (int run = 0; run < 2; run++) {
            PeerSchemes schemes = start(listens, "");
            schemes.follow(list(stored), 10);
            assertThat(links(schemes)).isEqualTo(links);
            schemes.caughtUp();
            assertThat(links(schemes)).isEqualTo(links);
        }
    }

    @Test
    void memberObeysOnceTheOperatorHasCorrectedAllUrls() throws Exception {
        PeerSchemes schemes = caughtUp('s', "spp");
        schemes.follow(list("ssp"), 11);
        assertThat(links(schemes)).isEqualTo("sss");

        schemes.follow(list("sss"), 12);
        schemes.follow(list("sps"), 13);

        assertThat(links(schemes)).isEqualTo("sps");
    }

    @Test
    void oldListThatAgreesProvesNothing() throws Exception {
        PeerSchemes schemes = start('s', "");
        schemes.follow(list("sss"), 1);
        schemes.follow(list("ssp"), 2);
        schemes.caughtUp();

        assertThat(links(schemes)).isEqualTo("sss");
    }

    @Test
    void memberThatRestartsWithTlsStillReachesItsPlainPeers() throws Exception {
        caughtUp('p', "ppp").follow(list("spp"), 11);

        assertThat(links(start('s', "ppp"))).isEqualTo("spp");
    }

    @Test
    void ownUpdateThatIsStillInTheLogCountsOnceItIsApplied() throws Exception {
        caughtUp('p', "ppp");

        PeerSchemes schemes = start('s', "");
        schemes.follow(list("ppp"), 10);
        assertThat(links(schemes)).isEqualTo("sss");

        schemes.follow(list("spp"), 11);
        schemes.caughtUp();
        assertThat(links(schemes)).isEqualTo("spp");
    }

    @Test
    void stopWritesTheLastListAndNothingLater() throws Exception {
        List<Runnable> waiting = new ArrayList<>();
        PeerSchemes schemes = new PeerSchemes(config('p', ""), 1, new PeerUrlsFile(directory),
                waiting::add);
        schemes.follow(list("ppp"), 10);
        schemes.caughtUp();
        schemes.follow(list("spp"), 11);

        schemes.close();
        schemes.follow(list("ssp"), 12);
        waiting.forEach(Runnable::run);

        assertThat(links(start('s', ""))).isEqualTo("spp");
    }

    @Test
    void rebuildIgnoresTheUrlsThatItReplays() throws Exception {
        caughtUp('p', "ppp").follow(list("sss"), 20);

        PeerSchemes schemes = start('s', "");
        schemes.follow(Map.of(), 0);
        schemes.follow(list("ppp"), 10);
        assertThat(links(schemes)).isEqualTo("sss");

        schemes.follow(list("sps"), 21);
        assertThat(links(schemes)).isEqualTo("sps");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "s", "sss", "ppp"})
    void flagsTurnTlsOnForAllMembersAtOnce(String initialCluster) throws Exception {
        caughtUp('p', "ppp");

        PeerSchemes schemes = start('s', initialCluster);
        schemes.follow(list("ppp"), 10);
        assertThat(links(schemes)).isEqualTo("sss");
        schemes.caughtUp();
        schemes.follow(list("spp"), 11);

        assertThat(links(schemes)).isEqualTo("sss");
        assertThat(links(start('s', initialCluster))).isEqualTo("sss");
    }

    /** The others have got their flags earlier, and the operator has begun to correct the URLs. */
    @ParameterizedTest
    @CsvSource({"psp, false", "psp, true", "spp, true"})
    void lateMemberWithNewFlagsKeepsUsingTls(String corrected, boolean hasReachedPeer)
            throws Exception {
        caughtUp('p', "ppp");

        PeerSchemes schemes = start('s', "");
        if (hasReachedPeer) {
            schemes.reachedPeer();
        }
        schemes.follow(list(corrected), 11);
        assertThat(links(schemes)).isEqualTo("sss");
        schemes.caughtUp();

        assertThat(links(schemes)).isEqualTo("sss");
        assertThat(links(start('s', ""))).isEqualTo("sss");
    }

    @Test
    void lateMemberKeepsTlsIfItIsKilledBeforeItHasCaughtUp() throws Exception {
        caughtUp('p', "ppp");
        start('s', "").reachedPeer();

        PeerSchemes schemes = start('s', "");
        schemes.follow(list("spp"), 11);

        assertThat(links(schemes)).isEqualTo("sss");
    }

    @ParameterizedTest
    @CsvSource({"p, ppp", "b, ppp", "s, sss"})
    void importedMemberObeysPlainUrlsIfItHasAPlainPort(char listens, String links)
            throws Exception {
        ServerConfig config = config('p', "ppp");
        DataDirectory.open(data, () -> DataDirectory.Identity.of(config)).close();

        assertThat(links(start(listens, ""))).isEqualTo(links);
    }

    @Test
    void outdatedFlagsNeverTurnTlsOff() throws Exception {
        caughtUp('p', "ppp").follow(list("sss"), 11);

        PeerSchemes schemes = start('p', "ppp");
        schemes.follow(list("sss"), 11);
        schemes.caughtUp();

        assertThat(links(schemes)).isEqualTo("sss");
    }

    @Test
    void newMemberWithMixedUrlsKeepsThemUntilItHasCaughtUp() throws Exception {
        ServerConfig config = config('p', "pss");
        DataDirectory.open(data, () -> DataDirectory.Identity.of(config)).close();

        PeerSchemes schemes = start('p', "pss");
        schemes.follow(list("ppp"), 1);
        schemes.follow(list("pps"), 2);
        assertThat(links(schemes)).isEqualTo("pss");

        schemes.caughtUp();
        assertThat(links(schemes)).isEqualTo("pps");
    }

    @ParameterizedTest
    @CsvSource({"ppp, false", "pps, true"})
    void unknownAddressGetsTlsIfAnyUrlHasIt(String stored, boolean isTls) throws Exception {
        PeerSchemes schemes = caughtUp('p', "ppp");
        schemes.follow(list(stored), 11);

        assertThat(schemes.isTls(new HostPort("elsewhere", 1))).isEqualTo(isTls);
    }

    @ParameterizedTest
    @CsvSource({"p, ppp, s", "p, sss, p", "s, sss, p"})
    void secondSchemeOfAnAddressChangesNoLink(char listens, String stored, char added)
            throws Exception {
        PeerSchemes schemes = caughtUp(listens, String.valueOf(listens).repeat(3));
        Map<Long, List<String>> withTwin = new HashMap<>(list(stored));
        withTwin.put(4L, List.of(url(added, 2)));

        schemes.follow(withTwin, 11);

        assertThat(links(schemes)).isEqualTo(stored);
    }

    @Test
    void damagedFileNeverCountsAsAbsent() throws Exception {
        caughtUp('p', "ppp").follow(list("pss"), 11);
        byte[] ofAnotherMember = Files.readAllBytes(directory.resolve("peer-urls"));
        Files.writeString(directory.resolve("peer-urls"), "x");
        assertThat(links(start('p', ""))).isEqualTo("pss");

        Files.writeString(directory.resolve("peer-urls"), "x");
        Files.writeString(directory.resolve("peer-urls.copy"), "");

        assertThatThrownBy(() -> start('p', "")).isInstanceOf(StartException.class)
                .hasMessageContaining("peer-urls is damaged");

        Files.write(directory.resolve("peer-urls"), ofAnotherMember);
        assertThat(links(start('p', ""))).isEqualTo("pss");

        Files.delete(directory.resolve("peer-urls"));
        Files.delete(directory.resolve("peer-urls.copy"));
        assertThat(links(caughtUp('p', "ppp"))).isEqualTo("ppp");
    }

    private PeerSchemes caughtUp(char listens, String stored) throws Exception {
        PeerSchemes schemes = start(listens, "");
        schemes.follow(list(stored), 10);
        schemes.caughtUp();
        return schemes;
    }

    private PeerSchemes start(char listens, String initialCluster) throws Exception {
        return new PeerSchemes(config(listens, initialCluster), 1, new PeerUrlsFile(directory),
                Runnable::run);
    }

    private ServerConfig config(char listens, String initialCluster) throws Exception {
        return ServerConfig.builder("m1", data)
                .listenPeerUrls(url(listens, 1) + (listens == 'b' ? ",https://127.0.0.1:2382" : ""))
                .initialAdvertisePeerUrls(url(listens, 1))
                .initialCluster(list(initialCluster).entrySet().stream()
                        .map(one -> "m" + one.getKey() + "=" + one.getValue().get(0))
                        .collect(Collectors.joining(",")))
                .tls(new TlsConfig(new TlsSide.Plain(),
                        new TlsSide.SelfMade(Duration.ofDays(1), TlsOptions.DEFAULT),
                        TlsConfig.CertificateUse.CONNECTION))
                .build();
    }

    private static Map<Long, List<String>> list(String pattern) {
        return IntStream.rangeClosed(1, pattern.length()).boxed().collect(
                Collectors.toMap(Long::valueOf, id -> List.of(url(pattern.charAt(id - 1), id))));
    }

    private static String url(char scheme, int id) {
        return (scheme == 's' ? "https" : "http") + "://127.0.0." + id + ":2380";
    }

    private static String links(PeerSchemes schemes) {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(id -> schemes.isTls(new HostPort("127.0.0." + id, 2380)) ? "s" : "p")
                .collect(Collectors.joining());
    }
}
