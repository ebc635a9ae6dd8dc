// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;

/**
 * A member's part in one group, as its host reports it to a peer. {@code Sleep} explains how rows are used. Immutable.
 *
 * @param term the term in which the member leads or follows; otherwise 0
 */
public record Row(State state, long term) {

    public static final Row ABSENT = new Row(State.ABSENT, 0);
    public static final Row WAITS = new Row(State.WAITS, 0);

    public enum State {
        /** The group does not run on the host, or waits for its turn to recover. */
        ABSENT(0),
        /** The member needs the heartbeats of a leader. */
        WAITS(1),
        /** The member needs no heartbeats, because its leader's host says that it leads. */
        FOLLOWS(2),
        /** The member leads. */
        LEADS(3);

        private final int code;

        State(int code) {
            this.code = code;
        }
    }

    public static Row leads(long term) {
        return new Row(State.LEADS, term);
    }

    public static Row follows(long term) {
        return new Row(State.FOLLOWS, term);
    }

    public boolean isAbsent() {
        return state == State.ABSENT;
    }

    void write(FieldWriter out) {
        out.int8(state.code).int64(term);
    }

    /** Reads a state of a later version as {@link #WAITS}, which keeps the group awake. */
    static Row read(FieldReader in) {
        int code = in.int8();
        long term = in.int64();
        for (State state : State.values()) {
            if (state.code == code) {
                return new Row(state, term);
            }
        }
        return WAITS;
    }
}
