// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ResultCodec;

/** A group's answer to a command or a query. Only a command that is {@code OK} has had an effect. */
record Reply(Status status, String text) {
    /** Sessions store the ordinals, so add new constants at the end. */
    enum Status {
        OK, ABSENT, WRONG_SHARD, INVALID
    }

    static final Reply DONE = ok("");
    static final Reply ABSENT = new Reply(Status.ABSENT, "");
    static final Reply WRONG_SHARD = new Reply(Status.WRONG_SHARD, "");

    static final ResultCodec<Reply> CODEC = new ResultCodec<>() {
        @Override
        public Bytes encode(Reply reply) {
            return Bytes.wrap(new byte[]{(byte) reply.status.ordinal()})
                    .concat(Bytes.utf8(reply.text));
        }

        @Override
        public Reply decode(Bytes bytes) {
            return new Reply(Status.values()[bytes.at(0)], bytes.slice(1, bytes.size()).toUtf8());
        }
    };

    static Reply ok(String text) {
        return new Reply(Status.OK, text);
    }

    static Reply invalid(String why) {
        return new Reply(Status.INVALID, why);
    }
}
