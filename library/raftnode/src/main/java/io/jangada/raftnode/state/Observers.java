// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.state;

import io.jangada.raftnode.RaftObserver;
import io.jangada.raftnode.loops.Interrupts;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The observers of a group. Belongs to the node loop, except {@link #tell}. */
public final class Observers {
    private static final Logger LOGGER = System.getLogger(Observers.class.getName());

    private final Group group;
    private final List<RaftObserver> observers = new CopyOnWriteArrayList<>();

    Observers(Group group) {
        this.group = group;
    }

    /** Adds an observer, and reports the current state to it. */
    public void add(RaftObserver observer) {
        observers.add(observer);
        GroupStatus status = group.status();
        if (status.leader() != 0) {
            Interrupts.clearAfter(() -> observer.leaderChanged(status.leader(), status.term()));
        }
        Interrupts.clearAfter(() -> observer.roleChanged(status.role(), status.term()));
        if (status.servedTerm() != 0) {
            Interrupts.clearAfter(() -> observer.leadershipBegan(status.servedTerm()));
        }
        if (status.isStopped()) {
            Interrupts.clearAfter(() -> observer.stopped(status.failure()));
        }
    }

    /** Calls all observers, and then throws the first one's exception. So each hears that a leadership has ended. */
    public void tell(Consumer<RaftObserver> news) {
        RuntimeException first = null;
        for (RaftObserver observer : observers) {
            try {
                Interrupts.clearAfter(() -> news.accept(observer));
            } catch (RuntimeException thrown) {
                first = first == null ? thrown : first;
            }
        }
        if (first != null) {
            throw first;
        }
    }

    /** Reports the end of the leadership in {@code servedTerm} unless that is 0, runs {@code between}, and reports the stop. */
    public void tellStopped(long servedTerm, Runnable between) {
        if (servedTerm != 0) {
            tellEach(one -> one.leadershipEnded(servedTerm));
        }
        between.run();
        tellEach(one -> one.stopped(group.status().failure()));
    }

    /* An exception is only logged: the group has already stopped, and the host's other groups must go on. */
    private void tellEach(Consumer<RaftObserver> news) {
        for (RaftObserver observer : observers) {
            try {
                Interrupts.clearAfter(() -> news.accept(observer));
            } catch (RuntimeException unexpected) {
                LOGGER.log(group.level(Level.WARNING, "a RaftObserver threw an exception"),
                        "ignoring an exception that a RaftObserver threw while the group was stopping group="
                                + group.id(),
                        unexpected);
            }
        }
    }
}
