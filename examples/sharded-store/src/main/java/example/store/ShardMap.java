// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import io.jangada.network.HostPort;
import io.jangada.raftnode.Member;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Says which shard owns a slot, and where that shard runs. Immutable.
 *
 * @param version grows with each change
 * @param firstCount the number of shards with which the store began
 * @param hosts the addresses of the hosts 1, 2, 3 and so on
 * @param shards in the order of their slots
 */
record ShardMap(long version, int firstCount, List<HostPort> hosts, List<Shard> shards) {

    static final ShardMap NONE = new ShardMap(0, 0, List.of(), List.of());

    ShardMap {
        hosts = List.copyOf(hosts);
        shards = List.copyOf(shards);
    }

    Shard ownerOf(String key) {
        if (shards.isEmpty()) {
            throw new IllegalArgumentException("the store has no shards: run init first");
        }
        int slot = Slots.of(key);
        int low = 0;
        int high = shards.size() - 1;
        while (low < high) {
            int middle = (low + high) / 2;
            if (slot < shards.get(middle).slots().to()) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return shards.get(low);
    }

    Member member(long host) {
        return Addresses.member(host, hosts.get((int) host - 1));
    }

    long planCount() {
        return shards.stream().filter(shard -> !shard.isSettled()).count();
    }

    static ShardMap parse(String text) {
        String[] head = text.lines().findFirst().orElseThrow().split(" ", -1);
        long version = Long.parseLong(head[0]);
        return version == 0
                ? NONE
                : new ShardMap(version, Integer.parseInt(head[1]), Addresses.parseAll(head[2]),
                        text.lines().skip(1).map(Shard::parse).toList());
    }

    @Override
    public String toString() {
        return version + " " + firstCount + " " + Addresses.format(hosts) + "\n"
                + shards.stream().map(Shard::toString).collect(Collectors.joining("\n"));
    }
}
