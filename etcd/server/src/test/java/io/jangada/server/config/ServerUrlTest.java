// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.network.HostPort;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the parsing and comparison of peer URLs. */
class ServerUrlTest {
    private static HostPort address(String url) throws Exception {
        return ServerUrl.parse("url", url).address();
    }

    @Test
    void zoneIsPrintedWithAnEncodedPercentSign() throws Exception {
        String url = "http://[fe80::1%25eth0]:2380";
        assertThat(address(url)).isEqualTo(new HostPort("fe80::1%eth0", 2380));
        assertThat(ServerUrl.text(address(url), false)).isEqualTo(url);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs Unix paths in URLs")
    void urlSurvivesConversionToAnAddressAndBack() throws Exception {
        for (String url : List.of("http://h:1", "https://[::1]:2", "unix:///run/m1",
                "unixs:///run/m1", "unix://localhost:m1")) {
            assertThat(ServerUrl.text(address(url), ServerUrl.parse("url", url).isTls()))
                    .isEqualTo(url);
        }
    }

    @Test
    void nameAndAddressOfOneHostAreEqual() throws Exception {
        assertThat(leadTo("http://localhost:1", "http://127.0.0.1:1")).isTrue();
        assertThat(leadTo("http://localhost:1", "http://127.0.0.1:2")).isFalse();
        assertThat(leadTo("http://localhost:1", "http://127.0.0.2:1")).isFalse();
        assertThat(leadTo("unix:///run/m1", "unix:///run/m2")).isFalse();
        assertThat(SamePlaces.lead(Set.of(address("http://a.invalid:1")),
                List.of(address("http://a.invalid:1")), Duration.ZERO)).isTrue();
        assertThat(SamePlaces.lead(
                List.of(address("http://127.0.0.2:1"), address("http://localhost:1")),
                List.of(address("http://127.0.0.1:1"), address("http://127.0.0.2:1")),
                Duration.ZERO)).isTrue();
    }

    private static boolean leadTo(String one, String other) throws Exception {
        return SamePlaces.lead(List.of(address(one)), List.of(address(other)), Duration.ZERO);
    }

    @Test
    void initialClusterMayUseTheHostNameOfAnAdvertisedAddress() throws Exception {
        ServerConfig.Builder config = ServerConfig.builder("m", Path.of("unused"))
                .initialAdvertisePeerUrls("http://127.0.0.1:2380");
        config.initialCluster("m=http://localhost:2380").build().checkFirstStart();
        ServerConfig elsewhere = config.initialCluster("m=http://127.0.0.2:2380").build();
        assertThatThrownBy(elsewhere::checkFirstStart)
                .hasMessageEndingWith(
                        "is http://127.0.0.1:2380, which is another address: use the same peer URLs in both flags");
    }

    @Test
    void emptyUrlInAListIsRefused() throws Exception {
        assertThat(ServerConfig.parseInitialCluster("a=http://h:1,,b=http://h:2,"))
                .containsOnlyKeys("a", "b");
    }
}
