// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.config.Bootstrap;
import io.jangada.server.config.ServerUrl;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the lookup of SRV records with the JDK's resolver and a small DNS server. */
class SrvRecordsTest {
    private static final Bootstrap.Dns DNS = new Bootstrap.Dns("example.test", "");
    private static final SearchList SEARCH = new SearchList(List.of("nowhere.test", "test"), 9);

    @SuppressWarnings("NullAway.Init") // Set in start().
    private SrvServer server;

    @BeforeEach
    void start() throws Exception {
        server = new SrvServer();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void eachRecordNamesAMember() throws Exception {
        server.add("_etcd-server._tcp.example.test", "localhost", 2380);
        server.add("_etcd-server._tcp.example.test", "127.0.0.2", 2381);
        server.add("_etcd-server._tcp.example.test", "127.0.0.3", 2382);
        assertThat(members(DNS, "http://localhost:2380").split(",", -1))
                .containsExactlyInAnyOrder("m1=http://localhost:2380", "0=http://127.0.0.2:2381",
                        "1=http://127.0.0.3:2382");
    }

    @Test
    void membersWithTlsHaveASeparateService() throws Exception {
        server.add("_etcd-server-ssl._tcp.example.test", "127.0.0.4", 2380);
        assertThat(members(DNS, "https://127.0.0.4:2380")).isEqualTo("m1=https://127.0.0.4:2380");
    }

    @Test
    void serviceNameMayHaveASuffix() throws Exception {
        server.add("_etcd-server._tcp.example.test", "127.0.0.2", 1);
        server.add("_etcd-server-blue._tcp.example.test", "127.0.0.4", 2380);
        server.add("_etcd-server-ssl-blue._tcp.example.test", "127.0.0.3", 2380);
        assertThat(members(new Bootstrap.Dns("example.test", "blue"), "http://127.0.0.4:2380"))
                .isEqualTo("0=https://127.0.0.3:2380,m1=http://127.0.0.4:2380");
    }

    @Test
    void clientUrlsHaveSeparateRecords() throws Exception {
        server.add("_etcd-server._tcp.example.test", "b.invalid", 1);
        server.add("_etcd-client._tcp.example.test", "a.invalid", 2379);
        server.add("_etcd-client-ssl._tcp.example.test", "c.invalid", 2379);
        assertThat(new SrvRecords(DNS, server.url(), SEARCH).clientUrls())
                .containsExactly("https://c.invalid:2379", "http://a.invalid:2379");
    }

    @Test
    void memberRecognizesItselfByTheAddressOfItsRecord() throws Exception {
        server.add("_etcd-server._tcp.example.test", "localhost", 2380);
        assertThat(members(DNS, "http://127.0.0.1:2380")).isEqualTo("m1=http://localhost:2380");
    }

    @Test
    void searchListCompletesAShortDomain() throws Exception {
        server.add("_etcd-server._tcp.example.test", "localhost", 2380);
        assertThat(members(new Bootstrap.Dns("example", ""), "http://localhost:2380"))
                .isEqualTo("m1=http://localhost:2380");
    }

    @Test
    void recordWithoutAnAddressIsIgnored() throws Exception {
        server.add("_etcd-server._tcp.example.test", "localhost", 2380);
        server.add("_etcd-server._tcp.example.test", "nobody.invalid", 2380);
        assertThat(members(DNS, "http://localhost:2380")).isEqualTo("m1=http://localhost:2380");
    }

    @Test
    void memberWithoutARecordIsRefused() {
        assertThatThrownBy(() -> members(DNS, "http://127.0.0.4:2380"))
                .isInstanceOf(DiscoveryException.class)
                .hasMessageContaining("no SRV records")
                .hasMessageContaining("_etcd-server._tcp.example.test");
        server.add("_etcd-server._tcp.example.test", "127.0.0.2", 2380);
        assertThatThrownBy(() -> members(DNS, "http://127.0.0.4:2380"))
                .isInstanceOf(DiscoveryException.class)
                .hasMessageContaining("cannot find local etcd member \"m1\"")
                .hasMessageContaining("http://127.0.0.2:2380");
    }

    @Test
    void failureOfTheServerIsReported() {
        server.fail();
        assertThatThrownBy(() -> members(DNS, "http://127.0.0.4:2380"))
                .isInstanceOf(DiscoveryException.class)
                .hasMessageContaining("error querying DNS SRV records of example.test");
    }

    private String members(Bootstrap.Dns dns, String own) throws Exception {
        return new SrvRecords(dns, server.url(), SEARCH).initialCluster("m1",
                List.of(ServerUrl.parse("own", own)));
    }
}
