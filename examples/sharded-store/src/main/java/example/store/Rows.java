// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import io.jangada.raft.model.Bytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * The keys of a shard's rows, in the order in which RocksDB sorts them. {@link Database} puts the shard's ID before each key.
 */
final class Rows {
    /** A shard without this row has no state, whatever other rows an interrupted restore has left. */
    static final Bytes POSITION = kind(0);
    static final Bytes SLOTS = kind(1);
    /** The prefix of the library's session rows. */
    static final Bytes SESSIONS = kind(2);
    /** The prefix of the users' values. The slot and the key follow, so a split cuts off one range of rows. */
    static final Bytes VALUES = kind(3);
    static final Bytes END = kind(4);

    /** Receives rows. */
    interface Sink {
        void accept(Bytes key, Bytes value) throws IOException;
    }

    /** Produces rows. */
    interface Source {
        void sendTo(Sink sink) throws IOException;
    }

    private Rows() {}

    static Bytes value(String key) {
        return firstOf(Slots.of(key)).concat(Bytes.utf8(key));
    }

    static Bytes firstOf(int slot) {
        return VALUES.concat(Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(slot).array()));
    }

    /** Writes each key and value after its length, and ends with an empty key. */
    static void write(Source rows, OutputStream stream) throws IOException {
        DataOutputStream out = new DataOutputStream(stream);
        rows.sendTo((key, value) -> {
            out.writeInt(key.size());
            out.write(key.toByteArray());
            out.writeInt(value.size());
            out.write(value.toByteArray());
        });
        out.writeInt(0);
    }

    static void read(InputStream stream, Sink sink) throws IOException {
        DataInputStream in = new DataInputStream(stream);
        for (Bytes key = field(in); !key.isEmpty(); key = field(in)) {
            sink.accept(key, field(in));
        }
    }

    private static Bytes field(DataInputStream in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return Bytes.wrap(bytes);
    }

    private static Bytes kind(int number) {
        return Bytes.wrap(new byte[]{(byte) number});
    }
}
