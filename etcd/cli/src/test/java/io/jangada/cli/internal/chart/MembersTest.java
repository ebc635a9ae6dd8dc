// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.etcd.Member;
import io.jangada.cli.client.ClientOptions;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MembersTest {
    private final Members members = new Members(new ClientOptions(),
            List.of("https://db-0.db-members:2380", "https://db-1.db-members:2380"));

    /** Spaces separate the members, whose IDs start at 1. Commas separate a member's URLs. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            https://db-1.db-members:2380 https://db-0.db-members:2380      | {0=[2], 1=[1]}
            http://db-0.db-members:2380 https://db-1.db-members:2390       | {0=[1], 1=[2]}
            https://DB-0.db-members:2380                                   | {0=[1]}
            http://db-0.db-members:2380,https://db-0.db-members:2390       | {0=[1]}
            http://db-0.db-members:2380 https://db-0.db-members:2380       | {0=[1, 2]}
            https://db-0.db-members.far:2380 http://[::1]:2380 unix://peer | {}
            """)
    void aMemberBelongsToThePodWithItsHostName(String listed, String ids) {
        String[] urls = listed.split(" ", -1);

        assertThat(members.ids(IntStream.range(0, urls.length)
                .mapToObj(i -> Member.newBuilder().setID(i + 1)
                        .addAllPeerURLs(List.of(urls[i].split(",", -1))).build())
                .toList())).hasToString(ids);
    }
}
