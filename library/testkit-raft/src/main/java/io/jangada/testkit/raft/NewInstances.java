// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.testkit.raft;

import io.jangada.raftnode.status.internal.DirectoryProbe;
import java.io.Closeable;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Further instances of one member's {@code DirectoryState}, once the member has stopped. They may share their files with its own instance,
 * which the test may still have open. So they leave the member's last state behind. For one thread.
 */
final class NewInstances<S> implements Closeable {
    private static final Logger LOGGER = System.getLogger(RaftCluster.class.getName());

    private final TestStates<?, S> states;
    private final long member;
    /** Both are null if the member did not run at the end. */
    private final @Nullable DirectoryProbe own;
    private final DirectoryProbe.@Nullable Sample last;
    /** The open instance that has last loaded a save; null as long as no file was touched. */
    private @Nullable DirectoryProbe current;
    private @Nullable S open;

    NewInstances(TestStates<?, S> states, long member, @Nullable DirectoryProbe own,
            DirectoryProbe.@Nullable Sample last) {
        this.states = states;
        this.member = member;
        this.own = own;
        this.last = last;
    }

    /**
     * Loads {@code save} into a new instance; null stands for the empty state. Returns nothing if the factory has only one instance, or
     * if an open one may be in the way.
     */
    Optional<DirectoryProbe> load(DirectoryProbe.@Nullable Sample save) throws IOException {
        closeInstance();
        try {
            Optional<S> created = states.createAnother(member);
            open = created.orElse(null);
            Optional<DirectoryProbe> state = created.flatMap(states::probe);
            if (state.isPresent()) {
                current = current == null && !states.closes() ? own : current;
                state.get().load(save);
                current = state.get();
            }
            return state;
        } catch (IOException | RuntimeException | AssertionError refused) {
            if (states.closes()) {
                throw new IOException("a new instance cannot load a save: " + refused, refused);
            }
            warnUnchecked(
                    "a new instance cannot load a save. If the old one holds a lock, call RaftCluster.closeStates. Cause: "
                            + refused);
            return Optional.empty();
        }
    }

    static void warnUnchecked(String reason) {
        LOGGER.log(Level.WARNING,
                "the test kit has not checked that save() writes the whole state, because "
                        + reason);
    }

    /** Puts the member's last state back. */
    @Override
    public void close() throws IOException {
        try {
            if (current != null && last != null) {
                current.load(last);
            }
        } finally {
            discard();
            closeInstance();
        }
    }

    void discard() {
        if (last != null) {
            last.delete();
        }
    }

    private void closeInstance() {
        if (open != null && states.closes()) {
            current = null;
            states.close(open);
        }
        open = null;
    }
}
