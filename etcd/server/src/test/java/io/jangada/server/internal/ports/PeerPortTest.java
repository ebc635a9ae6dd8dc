// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.ports;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.ClusterGrpc;
import io.jangada.api.etcd.MemberAddRequest;
import io.jangada.harness.FreePorts;
import io.jangada.network.Warnings;
import io.jangada.server.OneMember;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** HTTP at the peer port of one member. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PeerPortTest {
    @SuppressWarnings("NullAway.Init") // Set in start().
    private OneMember member;
    private int port;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        port = FreePorts.reserve(1).get(0);
        member = OneMember.start(
                OneMember.config(folder).listenPeerUrls("http://127.0.0.1:" + port).build());
    }

    @AfterAll
    void stop() {
        member.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "GET /version     | 200 | {\"etcdserver\":\"3.7.",
        "GET /version?a=% | 200 | \"etcdcluster\":\"3.7.0\"",
        "POST /version    | 405 | allow: GET",
        "DELETE /members  | 405 | Method Not Allowed",
        "GET /members/    | 404 | 404 page not found",
        "GET /health      | 404 | 404 page not found",
        "POST /v3/kv/put  | 404 | 404 page not found",
        "GET / /          | 400 | Bad Request"})
    void answersAsEtcd(String request, int status, String words) throws IOException {
        assertThat(ask(request, "")).startsWith("HTTP/1.1 " + status).contains(words);
    }

    @Test
    void pageAtAnUnknownNameCannotListTheMembers() throws IOException {
        assertThat(ask("GET /members", "Accept-Language: en\r\n")).startsWith("HTTP/1.1 421")
                .contains("DNS rebinding");
    }

    @Test
    void listsTheMembersWithoutEmptyFields() throws IOException {
        String url = "http://127.0.0.1:" + FreePorts.reserve(1).get(0);
        var added = ClusterGrpc.newBlockingStub(member.channel()).memberAdd(
                MemberAddRequest.newBuilder().addPeerURLs(url).setIsLearner(true).build());
        long own = added.getHeader().getMemberId();
        long other = added.getMember().getID();
        String voter = "{\"id\":" + Long.toUnsignedString(own)
                + ",\"peerURLs\":[\"http://127.0.0.1:2\"],\"name\":\"m\","
                + "\"clientURLs\":[\"http://127.0.0.1:1\"]}";
        String learner = "{\"id\":" + Long.toUnsignedString(other) + ",\"peerURLs\":[\"" + url
                + "\"],\"isLearner\":true}";

        assertThat(ask("GET /members", ""))
                .contains("X-Etcd-Cluster-Id: "
                        + Long.toHexString(added.getHeader().getClusterId()))
                .endsWith(Long.compareUnsigned(own, other) < 0
                        ? "\n[" + voter + "," + learner + "]\n"
                        : "\n[" + learner + "," + voter + "]\n");
    }

    @Test
    void namesEachEtcdMemberOnce() throws IOException {
        try (Warnings warnings = new Warnings("io.jangada.network.tcp.Acceptor")) {
            for (int i = 0; i < 10; i++) {
                String from = "X-Server-From: abc" + i % 2 + "\r\n";
                assertThat(List.of(ask("GET /raft/stream/message/1", from),
                        ask("POST /raft", from), ask("GET /raft/probing", ""),
                        ask("GET /downgrade/enabled", "")))
                        .allMatch(answer -> answer.startsWith("HTTP/1.1 412"));
            }

            assertThat(warnings.lines()).satisfiesExactly(
                    line -> assertThat(line).contains("member abc0 runs etcd",
                            "docs/server/moving.md#importing-the-data-directories"),
                    line -> assertThat(line).contains("member abc1 runs etcd"));
        }
    }

    @Test
    void connectionHasOneShortRequest() throws IOException {
        assertThat(ask("GET /version", "Long: " + "x".repeat(8_000) + "\r\n"))
                .startsWith("HTTP/1.1 200");
        assertThat(ask("GET /version", "Long: " + "x".repeat(8_200) + "\r\n"))
                .startsWith("HTTP/1.1 431").contains("8192 bytes");
        assertThat(ask("GET /version", "\r\nGET /version HTTP/1.1\r\n"))
                .containsOnlyOnce("HTTP/1.1");
        assertThat(ask("POST /members", "Content-Length: 1000000000\r\n"))
                .startsWith("HTTP/1.1 405");
    }

    private String ask(String request, String headers) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write((request + " HTTP/1.1\r\nHost: m\r\n" + headers + "\r\n")
                    .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
