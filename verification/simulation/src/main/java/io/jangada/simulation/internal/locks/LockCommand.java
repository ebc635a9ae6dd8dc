// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.locks;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Codec;

/**
 * Takes or renews the lock {@code key} for {@code ttlMillis}. A TTL of {@link #RELEASE} frees the lock, whoever holds it.
 *
 * @param number rises with each command of a run, and stays the same if a client sends the command to another member
 */
record LockCommand(long number, String key, long holder, long ttlMillis) {
    static final long RELEASE = -1;
    static final Codec<LockCommand> CODEC = Codec.of(
            command -> Bytes.utf8(command.text()).toByteArray(),
            bytes -> parse(Bytes.wrap(bytes).toUtf8()));

    String text() {
        return number + " " + key + " " + holder + " " + ttlMillis;
    }

    static LockCommand parse(String text) {
        String[] words = text.split(" ", -1);
        return new LockCommand(Long.parseLong(words[0]), words[1], Long.parseLong(words[2]),
                Long.parseLong(words[3]));
    }
}
