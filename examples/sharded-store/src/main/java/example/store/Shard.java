// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A row of the {@link ShardMap}. Immutable.
 *
 * @param id also the number of the shard's Raft group
 * @param hosts the voters, before the plan
 */
record Shard(long id, Slots slots, List<Long> hosts, Plan plan) {
    /** The change that is under way. A shard has one at a time, so its voters never change during a split. */
    sealed interface Plan {}

    record Stay() implements Plan {}

    record Move(long from, long to) implements Plan {}

    /** The upper half of the slots goes to a new shard. */
    record Split(long child) implements Plan {}

    Shard {
        hosts = hosts.stream().sorted().toList();
    }

    Shard with(Plan next) {
        return new Shard(id, slots, hosts, next);
    }

    boolean isSettled() {
        return plan instanceof Stay;
    }

    /** The hosts that must run the group now. */
    List<Long> runners() {
        return plan instanceof Move move
                ? Stream.concat(hosts.stream(), Stream.of(move.to())).toList()
                : hosts;
    }

    /** The rows that replace this one after its plan, in the order of their slots. */
    List<Shard> outcome() {
        return switch (plan) {
            case Stay() -> List.of(this);
            case Move(long from, long to) -> List.of(new Shard(id, slots,
                    hosts.stream().map(host -> host == from ? to : host).toList(), new Stay()));
            case Split(long child) -> List.of(
                    new Shard(id, new Slots(slots.from(), slots.middle()), hosts, new Stay()),
                    new Shard(child, new Slots(slots.middle(), slots.to()), hosts, new Stay()));
        };
    }

    static Shard parse(String line) {
        String[] words = line.split(" ", -1);
        Plan plan = switch (words[3]) {
            case "stay" -> new Stay();
            case "move" -> new Move(Long.parseLong(words[4]), Long.parseLong(words[5]));
            case "split" -> new Split(Long.parseLong(words[4]));
            default -> throw new IllegalArgumentException("unknown plan in " + line);
        };
        return new Shard(Long.parseLong(words[0]), Slots.parse(words[1]),
                Stream.of(words[2].split(",")).map(Long::valueOf).toList(), plan);
    }

    @Override
    public String toString() {
        String voters = hosts.stream().map(String::valueOf).collect(Collectors.joining(","));
        return id + " " + slots + " " + voters + " " + switch (plan) {
            case Stay() -> "stay";
            case Move(long from, long to) -> "move " + from + " " + to;
            case Split(long child) -> "split " + child;
        };
    }
}
