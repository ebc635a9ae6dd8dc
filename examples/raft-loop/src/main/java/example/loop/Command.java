// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.loop;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeType;
import java.util.UUID;

/**
 * A client's request: the data of an entry, or the context of a membership change or a read.
 *
 * @param id finds the waiting client; unique among all members and their restarts
 * @param key {@code /keys/NAME} or {@code /members/ID}, in ASCII and without spaces
 * @param value for a member, its address; empty to remove the member
 */
record Command(String id, String key, Bytes value) {

    static final String MEMBERS = "/members/";

    Command(String key, Bytes value) {
        this(UUID.randomUUID().toString(), key, value);
    }

    Bytes encode() {
        return Bytes.utf8(id + " " + key + " ").concat(value);
    }

    static Command decode(Bytes data) {
        String[] words = data.toUtf8().split(" ", 3);
        int valueStart = words[0].length() + words[1].length() + 2;
        return new Command(words[0], words[1], data.slice(valueStart, data.size()));
    }

    ConfChange toConfChange() {
        var type = value.isEmpty() ? ConfChangeType.REMOVE_NODE : ConfChangeType.ADD_NODE;
        return new ConfChange.V1(0, new ConfChangeSingle(type, member()), encode());
    }

    long member() {
        return member(key);
    }

    static long member(String key) {
        return Long.parseLong(key.substring(MEMBERS.length()));
    }
}
