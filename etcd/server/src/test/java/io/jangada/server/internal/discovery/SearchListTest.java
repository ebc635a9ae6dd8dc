// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SearchListTest {
    @Test
    void shortNameIsTriedWithTheSearchDomainsFirst() {
        SearchList kubernetes = SearchList.parse(List.of("nameserver 10.96.0.10", "search old.test",
                "search ns.svc.cluster.local  svc.cluster.local", "options timeout:1 ndots:5"));
        assertThat(kubernetes.names("_etcd-server._tcp.etcd")).containsExactly(
                "_etcd-server._tcp.etcd.ns.svc.cluster.local",
                "_etcd-server._tcp.etcd.svc.cluster.local", "_etcd-server._tcp.etcd");
        assertThat(kubernetes.names("etcd.")).containsExactly("etcd.");
    }

    @Test
    void nameWithEnoughDotsIsTriedUnchangedFirst() {
        SearchList list = SearchList.parse(List.of("# search nothing", "domain test"));
        assertThat(list.names("a.b")).containsExactly("a.b", "a.b.test");
        assertThat(list.names("a")).containsExactly("a.test", "a");
        assertThat(SearchList.parse(List.of("")).names("a")).containsExactly("a");
    }
}
