// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.protocol.internal;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.ConfChangeSingle;
import io.jangada.raft.model.ConfChangeTransition;
import io.jangada.raft.model.ConfChangeType;
import io.jangada.raft.model.EntryId;
import io.jangada.raftnode.wire.internal.FieldReader;
import io.jangada.raftnode.wire.internal.FieldWriter;
import java.util.List;

/** The changes of membership that a repair logs, and their effect on a {@link Binding}. */
public final class RepairEntries {
    private static final Bytes DEMOTION = Bytes.utf8("jangada-bind:");
    /** The releases up to 0.5.0 ended a loss with this entry, which binds no log. Stored logs may still have it. */
    private static final Bytes END_OF_LOSS = Bytes.utf8("jangada-rejoin:");

    private RepairEntries() {}

    /** Makes {@code member} a learner, and binds it to the log that has the loss {@code token}. */
    public static ConfChange demotion(long member, long token, boolean owesVote) {
        return change(ConfChangeType.ADD_LEARNER_NODE, member,
                new FieldWriter().bytes(DEMOTION).int64(token).flag(owesVote).toBytes());
    }

    public static ConfChange promotion(long member) {
        return change(ConfChangeType.ADD_NODE, member, Bytes.EMPTY);
    }

    private static ConfChange change(ConfChangeType type, long member, Bytes context) {
        return new ConfChange.V2(ConfChangeTransition.AUTO,
                List.of(new ConfChangeSingle(type, member)), context);
    }

    /** The binding of a member after the entry {@code id}, which has made a change of {@code type} to that member. */
    public static Binding apply(Binding before, EntryId id, ConfChangeType type, Bytes context) {
        if (has(context, DEMOTION, Long.BYTES + 1)) {
            FieldReader in = new FieldReader(context.slice(DEMOTION.size(), context.size()));
            long token = in.int64(); // A stored demotion has 0 if a member ran 0.5.0 or earlier.
            return new Binding(id, token == 0 ? 0 : id.index(), token, in.int8() != 0);
        }
        if (has(context, END_OF_LOSS, Long.BYTES)) {
            return new Binding(id, 0, context.longAt(END_OF_LOSS.size()),
                    before.owesVote() && type != ConfChangeType.ADD_NODE);
        }
        return before.owesVote() && type != ConfChangeType.UPDATE_NODE
                ? new Binding(id, before.logId(), before.token(), false)
                : before;
    }

    private static boolean has(Bytes context, Bytes prefix, int fieldBytes) {
        return context.size() == prefix.size() + fieldBytes
                && context.slice(0, prefix.size()).equals(prefix);
    }
}
