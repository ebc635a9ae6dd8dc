// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

/** A command in the log of a shard. */
sealed interface ShardCommand {
    /** A command for the owner of one key. */
    sealed interface Write extends ShardCommand {
        String key();
    }

    record Put(String key, String value) implements Write {}

    record Append(String key, String suffix) implements Write {}

    record Delete(String key) implements Write {}

    /** Gives the slots from {@code slot} on to a new shard. */
    record Split(long child, int slot) implements ShardCommand {}

    /** Commands come from outside, and an exception would stop the group. */
    record Malformed(String why) implements ShardCommand {}

    static ShardCommand parse(String text) {
        Words words = new Words(text);
        try {
            String verb = words.next("command");
            return switch (verb) {
                case "put" -> new Put(words.next("key"), words.rest());
                case "append" -> new Append(words.next("key"), words.rest());
                case "delete" -> new Delete(words.next("key"));
                case "split" -> new Split(words.number("shard", Directory.SHARDS_MAX),
                        words.number("slot", Slots.COUNT));
                default -> new Malformed("unknown command " + verb);
            };
        } catch (IllegalArgumentException e) {
            return new Malformed(e.getMessage());
        }
    }
}
