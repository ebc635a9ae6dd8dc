// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.loop;

import io.jangada.raft.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The state machine: values by key. Members are keys too, so a snapshot has their addresses. Belongs to the loop. */
final class Store {
    private final SortedMap<String, Bytes> values = new TreeMap<>();

    Optional<Bytes> get(String key) {
        return Optional.ofNullable(values.get(key));
    }

    void put(String key, Bytes value) {
        values.put(key, value);
    }

    /** Adds a new ID, or removes a member. A removed member keeps an empty value, so that nobody reuses its ID. */
    boolean maybeChangeMember(Command change) {
        boolean isValid = change.value().isEmpty()
                ? members().containsKey(change.member())
                : !values.containsKey(change.key());
        if (isValid) {
            put(change.key(), change.value());
        }
        return isValid;
    }

    /** The members' addresses, by ID. */
    SortedMap<Long, Bytes> members() {
        var members = new TreeMap<Long, Bytes>();
        values.subMap(Command.MEMBERS, Command.MEMBERS + Character.MAX_VALUE)
                .forEach((key, address) -> members.put(Command.member(key), address));
        members.values().removeIf(Bytes::isEmpty);
        return members;
    }

    /** A snapshot's data: one put for each key, after its length. */
    Bytes encode() {
        var out = new ByteArrayOutputStream();
        values.forEach((key, value) -> {
            Bytes put = new Command("", key, value).encode();
            out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(put.size()).array());
            out.writeBytes(put.toByteArray());
        });
        return Bytes.wrap(out.toByteArray());
    }

    static Store decode(Bytes data) {
        var store = new Store();
        for (ByteBuffer in = data.asByteBuffer(); in.hasRemaining();) {
            byte[] bytes = new byte[in.getInt()];
            in.get(bytes);
            Command put = Command.decode(Bytes.wrap(bytes));
            store.put(put.key(), put.value());
        }
        return store;
    }
}
