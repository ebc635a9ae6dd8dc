// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.calls;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Codec;
import java.nio.ByteBuffer;
import java.util.List;

/** A command. Its codec is cheap, so that the table shows the library's cost and not that of a serialization library. */
record Order(Effect effect, String key, Bytes payload) {
    /** The waits beside an unrelated call have the keys from 0 to this number, exclusive. */
    static final int IDLE_WAIT_COUNT = 10_000;
    static final Codec<Order> CODEC = Codec.of(Order::encode, Order::decode);
    private static final List<Effect> EFFECTS = List.of(Effect.values());

    /** What a command does besides being counted. */
    enum Effect {
        NONE, SIGNAL, SIGNAL_IDLE_WAITS, SET_FAR_TIMER, SET_DUE_TIMER
    }

    static Order plain(Bytes payload) {
        return new Order(Effect.NONE, "", payload);
    }

    private byte[] encode() {
        byte[] name = key.getBytes(UTF_8);
        return ByteBuffer.allocate(2 + name.length + payload.size())
                .put((byte) EFFECTS.indexOf(effect))
                .put((byte) name.length).put(name).put(payload.asByteBuffer()).array();
    }

    private static Order decode(byte[] encoded) {
        return new Order(EFFECTS.get(encoded[0]), new String(encoded, 2, encoded[1], UTF_8),
                Bytes.wrap(encoded).slice(2 + encoded[1], encoded.length));
    }
}
