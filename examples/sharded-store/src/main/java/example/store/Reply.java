// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.store;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.ResultCodec;

/** A group's answer to a command or a query. Only a command that is {@code OK} has had an effect. */
record Reply(Status status, String text) {
    /** Sessions store these names, so do not change them. */
    enum Status {
        OK, ABSENT, WRONG_SHARD, INVALID
    }

    static final Reply DONE = ok("");
    static final Reply ABSENT = new Reply(Status.ABSENT, "");
    static final Reply WRONG_SHARD = new Reply(Status.WRONG_SHARD, "");

    static final ResultCodec<Reply> CODEC = new ResultCodec<>() {
        @Override
        public Bytes encode(Reply reply) {
            return Bytes.utf8(reply.status.name() + " " + reply.text);
        }

        @Override
        public Reply decode(Bytes bytes) {
            Words words = new Words(bytes.toUtf8());
            return new Reply(Status.valueOf(words.next("status")), words.rest());
        }
    };

    static Reply ok(String text) {
        return new Reply(Status.OK, text);
    }

    static Reply invalid(String why) {
        return new Reply(Status.INVALID, why);
    }
}
