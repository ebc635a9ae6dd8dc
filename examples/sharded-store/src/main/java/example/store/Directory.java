// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import io.jangada.network.HostPort;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.MemoryState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The state of the group that keeps the {@link ShardMap}. It only records plans; each host's {@link Steward} carries them out. One thread
 * at a time calls it.
 */
final class Directory implements MemoryState<Reply> {
    /** Keeps the map below the 1 MiB of a reply. */
    static final int SHARDS_MAX = 10_000;
    static final int HOSTS_MAX = 100;
    static final long GROUP = 1_000_000;
    /** The hosts that run this group, and that begin the first shards. */
    static final List<Long> FOUNDERS = List.of(1L, 2L, 3L);

    private ShardMap map = ShardMap.NONE;

    @Override
    public Reply apply(Bytes command) {
        Words words = new Words(command.toUtf8());
        try {
            String verb = words.next("command");
            return switch (verb) {
                case "init" -> init(words.number("number of shards", SHARDS_MAX),
                        Addresses.parseAll(words.rest()));
                case "split" -> split(shard(words));
                case "add-host" -> addHost(Addresses.parse(words.rest()));
                case "finish" -> finish(words.rest());
                default -> Reply.invalid("unknown command " + verb);
            };
        } catch (IllegalArgumentException malformed) { // An exception would stop the group.
            return Reply.invalid(malformed.getMessage());
        }
    }

    /** Returns the map, unless the caller has this version. */
    Reply query(String version) {
        return version.equals(Long.toString(map.version()))
                ? Reply.ABSENT
                : Reply.ok(map.toString());
    }

    private Reply init(int count, List<HostPort> founders) {
        if (map.version() > 0) {
            return Reply.invalid("the store has " + map.shards().size() + " shards already");
        }
        if (founders.size() != FOUNDERS.size()) {
            return Reply.invalid("the store needs 3 founders, not " + founders);
        }
        map = new ShardMap(1, count, founders, IntStream.rangeClosed(1, count)
                .mapToObj(id -> new Shard(id, Slots.part(id, count), FOUNDERS, new Shard.Stay()))
                .toList());
        return Reply.ok(count + " shards");
    }

    private Reply split(Shard parent) {
        long child = map.shards().stream().mapToLong(shard -> shard.outcome().size()).sum() + 1;
        if (!parent.isSettled()) {
            return Reply.invalid("the shard is still changing: " + parent);
        }
        if (child > SHARDS_MAX) {
            return Reply.invalid("the store has its maximum of " + SHARDS_MAX + " shards");
        }
        if (parent.slots().middle() == parent.slots().from()) {
            return Reply.invalid("shard " + parent.id() + " has only one slot");
        }
        replace(parent, List.of(parent.with(new Shard.Split(child))));
        return Reply.ok("shard " + child + " gets half of shard " + parent.id());
    }

    /** Plans moves from the fullest hosts to the new one. No other moves exist, so a shard never returns to a host that it has left. */
    private Reply addHost(HostPort address) {
        if (map.version() == 0) {
            return Reply.invalid("the store has no shards: run init first");
        }
        if (map.hosts().contains(address)) {
            return Reply.invalid(address + " is a host already");
        }
        if (map.hosts().size() == HOSTS_MAX) {
            return Reply.invalid("the store has its maximum of " + HOSTS_MAX + " hosts");
        }
        if (map.planCount() > 0) {
            return Reply.invalid(map.planCount() + " shards are still changing");
        }
        List<HostPort> hosts = Stream.concat(map.hosts().stream(), Stream.of(address)).toList();
        long added = hosts.size();
        Map<Long, Integer> counts = new HashMap<>(Map.of(added, 0));
        map.shards()
                .forEach(shard -> shard.hosts().forEach(id -> counts.merge(id, 1, Integer::sum)));
        List<Shard> shards = new ArrayList<>();
        for (Shard shard : map.shards()) {
            long fullest = Collections.max(shard.hosts(), Comparator.comparing(counts::get));
            if (counts.get(fullest) > counts.get(added) + 1) {
                counts.merge(fullest, -1, Integer::sum);
                counts.merge(added, 1, Integer::sum);
                shards.add(shard.with(new Shard.Move(fullest, added)));
            } else {
                shards.add(shard);
            }
        }
        map = new ShardMap(map.version() + 1, map.firstCount(), hosts, shards);
        return Reply.ok("host " + added + " gets " + counts.get(added) + " shards");
    }

    /** The report has the whole row, so a late or repeated one cannot finish a later plan. */
    private Reply finish(String row) {
        Shard shard = shard(new Words(row));
        if (shard.toString().equals(row)) {
            replace(shard, shard.outcome());
        }
        return Reply.DONE;
    }

    private Shard shard(Words words) {
        long id = words.number("shard", SHARDS_MAX);
        return map.shards().stream().filter(shard -> shard.id() == id).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no shard " + id));
    }

    private void replace(Shard old, List<Shard> rows) {
        List<Shard> shards = new ArrayList<>(map.shards());
        int position = shards.indexOf(old);
        shards.remove(position);
        shards.addAll(position, rows);
        map = new ShardMap(map.version() + 1, map.firstCount(), map.hosts(), shards);
    }

    @Override
    public Bytes save() {
        return Bytes.utf8(map.toString());
    }

    @Override
    public void load(Bytes saved) {
        map = ShardMap.parse(saved.toUtf8());
    }
}
