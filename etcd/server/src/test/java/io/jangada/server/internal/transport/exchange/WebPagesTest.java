// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the headers that browsers, proxies and WebSocket libraries send. */
class WebPagesTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            curl                           | a.test:2379    | Accept=*/*
            a program for any language     | etcd:22379     | Accept-Language=*
            fetch of Node.js               | a.test:2379    | Accept-Language=* Sec-Fetch-Mode=cors
            websocket-client, and Netty    | 127.0.0.1:2379 | Origin=http://127.0.0.1:2379 Upgrade=websocket
            the same with IPv6             | [::1]:2379     | Origin=http://[::1]:2379 Upgrade=websocket
            the same behind a TLS proxy    | a.test:443     | Origin=https://a.test Upgrade=websocket
            Starscream                     | a.test:2379    | Origin=ws://a.test:2379 Upgrade=websocket
            early ws of Node.js            | a.test:2379    | Origin=a.test:2379 Upgrade=websocket
            x/net/websocket of Go          | a.test:2379    | Origin=http://localhost/ Upgrade=websocket
            console through a port-forward | LOCALHOST:8080 | Origin=http://localhost:8080
            console at a local name        | a.localhost    | Origin=http://a.localhost
            console at an address          | 192.0.2.1:80   | Origin=http://192.0.2.1
            its page behind a TLS proxy    | a.test         | Accept-Language=en Sec-Fetch-Mode=navigate
            its call behind a TLS proxy    | a.test         | Origin=https://a.test Sec-Fetch-Site=same-origin
            the proxy replaces the host    | 127.0.0.1:2379 | Origin=https://a.test Sec-Fetch-Site=same-origin
            an older browser behind it     | a.test         | Origin=https://a.test X-Forwarded-Proto=https
            """)
    void programsAndOwnPagesPass(String sender, String host, String others) {
        assertThat(WebPages.isForeign(headers(host, others))).as(sender).isFalse();
        assertThat(WebPages.mayBeRebound(headers(host, others), at("127.0.0.1"))).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            localhost:2379 | Origin=https://other.test
            localhost:2379 | Origin=http://localhost:3000
            localhost:2379 | Origin=http://localhost
            localhost:2379 | Origin=null
            localhost:2379 | Origin=file://
            localhost:2379 | Sec-WebSocket-Origin=https://other.test
            a.test         | Origin=http://a.test.other.test
            a.test         | Origin=http://a.test Sec-Fetch-Site=cross-site
            a.test         | Origin=https://b.a.test Sec-Fetch-Site=same-site
            """)
    void pageOfAnotherOriginIsForeign(String host, String others) {
        assertThat(WebPages.isForeign(headers(host, others))).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            other.test:2379      | Origin=http://other.test:2379
            other.test:2379      | Origin=http://other.test:2379 Upgrade=websocket
            other.test:2379      | Origin=http://other.test:2379 X-Forwarded-Proto=https
            other.test:2379      | Origin=https://other.test:2379
            other.test:2379      | Accept-Language=
            localhost.other.test | Accept-Language=en
            127.0.0.1.other.test | Accept-Language=en
            notlocalhost         | Accept-Language=en
            """)
    void unknownNameIsSuspectOnlyOnLoopback(String host, String others) {
        assertThat(WebPages.mayBeRebound(headers(host, others), at("127.0.1.1"))).isTrue();
        assertThat(WebPages.mayBeRebound(headers(host, others), at("::1"))).isTrue();
        assertThat(WebPages.mayBeRebound(headers(host, others), at("192.0.2.1"))).isFalse();
    }

    private static HttpHeaders headers(String host, String others) {
        HttpHeaders headers = new DefaultHttpHeaders().set("Host", host);
        for (String header : others.split(" ", -1)) {
            String[] parts = header.split("=", 2);
            headers.set(parts[0], parts[1]);
        }
        return headers;
    }

    private static Channel at(String address) {
        return new EmbeddedChannel() {
            @Override
            public SocketAddress localAddress() {
                return new InetSocketAddress(InetAddress.ofLiteral(address), 2379);
            }
        };
    }
}
