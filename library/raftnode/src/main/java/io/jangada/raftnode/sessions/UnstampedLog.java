// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.sessions;

import io.jangada.raft.model.Bytes;
import io.jangada.raft.model.Entry;
import io.jangada.raftnode.protocol.internal.CommandForm;
import io.jangada.raftnode.protocol.internal.Envelope;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the form of commands that a release without stamps has logged. Pure functions. */
final class UnstampedLog {
    private UnstampedLog() {}

    /** Empty if {@code commands} prove no form: a bare command may look like a session's. */
    static Optional<CommandForm> form(List<Entry> commands) {
        Set<Long> opened = new HashSet<>();
        boolean isBare = !commands.isEmpty();
        for (Entry entry : commands) {
            Bytes body = Envelope.body(entry.data());
            if (SessionSetup.isMarked(body)) {
                return Optional.of(CommandForm.ADDED_SESSIONS);
            }
            SessionCommand command = SessionCommand.decode(body).orElse(null);
            if (command instanceof SessionCommand.WithLimits
                    || (command instanceof SessionCommand.Call call
                            && isGenuine(call, entry.index(), opened))) {
                return Optional.of(CommandForm.SESSIONS);
            }
            if (command instanceof SessionCommand.Open && command.encode().equals(body)) {
                opened.add(entry.index());
            }
            isBare &= command == null;
        }
        return isBare ? Optional.of(CommandForm.BARE) : Optional.empty();
    }

    /* A call names the index of its opening, and the oldest open call has its number twice. Without the opening, only a random
     * number is proof. */
    private static boolean isGenuine(SessionCommand.Call call, long index, Set<Long> opened) {
        boolean isRandom = call.firstOpen() >= OpenCalls.firstNumber(0)
                && call.firstOpen() <= OpenCalls.firstNumber(-1);
        return call.firstOpen() > 0 && call.number() == call.firstOpen()
                && (opened.contains(call.session())
                        || (isRandom && call.session() > 0 && call.session() < index));
    }
}
