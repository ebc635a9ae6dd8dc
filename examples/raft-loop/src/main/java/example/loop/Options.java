// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.loop;

import io.jangada.network.HostPort;
import io.jangada.raft.Peer;
import io.jangada.raft.model.Bytes;
import io.jangada.wal.WalIdentity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The command line of one member. The founders get their IDs by their position, from 1. */
record Options(long cluster, long id, Path data, HostPort address, HostPort http, Start start,
        List<Peer> founders, boolean trace) {

    static final String ID = "[1-9]\\d{0,17}";
    private static final String USAGE = "usage: [--trace] CLUSTER_ID ID DIRECTORY PEER_ADDRESS HTTP_ADDRESS"
            + " (bootstrap PEER_ADDRESS... | join | restart)";

    /** A member bootstraps or joins once in its life. */
    enum Start {
        BOOTSTRAP, JOIN, RESTART
    }

    static Options parse(String... arguments) {
        var words = new ArrayList<>(List.of(arguments));
        boolean trace = words.remove("--trace");
        require(words.size() >= 6
                && words.get(5).matches(words.size() > 6 ? "bootstrap" : "join|restart"), USAGE);
        long id = number(words.get(1));
        var founders = new ArrayList<Peer>();
        for (String founder : words.subList(6, words.size())) {
            long member = founders.size() + 1L;
            var add = new Command("founder", Command.MEMBERS + member,
                    Bytes.utf8(address(founder).toString()));
            founders.add(new Peer(member, add.encode()));
        }
        require(founders.isEmpty() || id <= founders.size(),
                "member " + id + " is not among the " + founders.size() + " founders");
        return new Options(number(words.get(0)), id, Path.of(words.get(2)), address(words.get(3)),
                address(words.get(4)), Start.valueOf(words.get(5).toUpperCase(Locale.ROOT)),
                List.copyOf(founders), trace);
    }

    private static long number(String id) {
        require(id.matches(ID), "the ID is '" + id + "', but must match " + ID);
        return Long.parseLong(id);
    }

    static HostPort address(String text) {
        require(text.matches("[\\w.-]{1,253}:[1-9]\\d{0,4}"),
                "the address is '" + text + "', but must be HOST:PORT");
        int colon = text.indexOf(':');
        return new HostPort(text.substring(0, colon), Integer.parseInt(text.substring(colon + 1)));
    }

    WalIdentity identity() {
        return new WalIdentity(cluster, id);
    }

    /* An empty directory may be new or wiped, and only the operator knows which. */
    void checkStart(boolean hasLog) {
        require(hasLog || start != Start.RESTART, data + " has no log. If member " + id
                + " has ever had one, remove it, and add a member with a new ID."
                + " Otherwise repeat its first start, with bootstrap or join");
        require(!hasLog || start == Start.RESTART, data + " has a log already: use restart");
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
