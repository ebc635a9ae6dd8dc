// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import io.jangada.network.HostPort;
import io.jangada.raftnode.Member;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A host serves clients at its address, and its peers at the next port. */
final class Addresses {
    private static final int PORT_MAX = 65_534;

    private Addresses() {}

    static HostPort parse(String text) {
        HostPort address = Member.of(1, text).addresses().getFirst();
        if (!text.matches("[-\\w.:\\[\\]]+") || address.port() < 1 || address.port() > PORT_MAX) {
            throw new IllegalArgumentException(
                    "an address needs a name and a port from 1 to " + PORT_MAX + ", not " + text);
        }
        return address;
    }

    static List<HostPort> parseAll(String text) {
        return Stream.of(text.split(",")).map(Addresses::parse).toList();
    }

    static String format(List<HostPort> addresses) {
        return addresses.stream().map(HostPort::toString).collect(Collectors.joining(","));
    }

    static Member member(long id, HostPort address) {
        return new Member(id, List.of(new HostPort(address.host(), address.port() + 1)));
    }

    static HostPort forClients(Member member) {
        HostPort forPeers = member.addresses().getFirst();
        return new HostPort(forPeers.host(), forPeers.port() - 1);
    }
}
