// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.toolclient.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HttpsProxyTest {
    private static final InetSocketAddress MEMBER = InetSocketAddress.createUnresolved("m.test",
            2379);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                   | m.a.test      | true
            ''                   | localhost     | false
            ''                   | 127.0.1.1     | false
            ''                   | [::1]         | false
            *                    | 192.0.2.1     | false
            'b.test, A.test'     | a.TEST        | false
            a.test               | m.a.test      | false
            a.test               | ma.test       | true
            .a.test              | a.test        | true
            *.a.test             | a.test        | true
            *.a.test             | m.a.test      | false
            a.test:2379          | a.test        | false
            a.test:1             | a.test        | true
            2.1                  | 192.0.2.1     | true
            192.0.2.1:2379       | 192.0.2.1     | false
            192.0.2.0/24         | 192.0.2.200   | false
            192.0.2.0/25         | 192.0.2.200   | true
            0.0.0.0/0            | 192.0.2.1     | false
            0.0.0.0/0            | [2001:db8::1] | true
            2001:db8::/32        | [2001:db8::1] | false
            2001:db8:0::1        | [2001:db8::1] | false
            [2001:db8::1]:1      | [2001:db8::1] | true
            ',a/b,:1,[,1.1.1.1/' | 192.0.2.1     | true
            """)
    void exceptionsAreThoseOfGo(String exceptions, String host, boolean isCarried) {
        assertThat(new HttpsProxy(Map.of("https_proxy", "p", "no_proxy", exceptions)).carries(host,
                2379)).isEqualTo(isCarried);
    }

    @ParameterizedTest
    @CsvSource(nullValues = "none", value = {"127.0.0.1:1, 1, none, none",
        "http://127.0.0.1/, 80, none, none", "http://me@[::1]:1, 1, me, ''",
        "HTTP://me:p%40s+s:@@127.0.0.1:1, 1, me, p@s+s:@"})
    void upperCaseVariableNamesTheProxy(String url, int port, String user, String password)
            throws IOException {
        var tunnel = Objects.requireNonNull(
                new HttpsProxy(Map.of("HTTPS_PROXY", url, "https_proxy", "127.0.0.1:2"))
                        .proxyFor(MEMBER));

        assertThat(((InetSocketAddress) tunnel.getProxyAddress()).getPort()).isEqualTo(port);
        assertThat(tunnel.getUsername()).isEqualTo(user);
        assertThat(tunnel.getPassword()).isEqualTo(password);
        assertThat(tunnel.getTargetAddress()).isEqualTo(MEMBER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"socks5://127.0.0.1:1", "https://me:secret@127.0.0.1", "127.0.0.1:x",
        "http://me:secret%@127.0.0.1", "http://"})
    void invalidProxyIsRefusedWithoutItsPassword(String url) {
        assertThatThrownBy(() -> new HttpsProxy(Map.of("HTTPS_PROXY", url)).proxyFor(MEMBER))
                .hasMessage("the proxy must have the form http://[USER:PASSWORD@]HOST[:PORT]");
    }

    @Test
    void plainProxyVariableDoesNotCount() throws IOException {
        assertThat(new HttpsProxy(Map.of("HTTP_PROXY", "127.0.0.1:1")).proxyFor(MEMBER)).isNull();
    }
}
