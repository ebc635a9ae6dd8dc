// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode.host;

import io.jangada.raftnode.GroupConfig;
import io.jangada.raftnode.StateMachine;
import io.jangada.raftnode.creation.GroupData;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Opens a host once, and then starts the groups that wait for it. Thread-safe: the opening thread holds a lock. Meanwhile it waits only
 * for the WAL loop, so observers and state machines may wait for that lock.
 */
public final class HostOpening {
    private static final Logger LOGGER = System.getLogger(HostOpening.class.getName());

    private final HostSettings settings;
    private final Deferred<OpenHost> host = new Deferred<>(this::openEarly);
    private final List<Waiting<?>> groups = new ArrayList<>();
    private Stage stage = Stage.PREPARED;

    private enum Stage {
        PREPARED, OPEN, CLOSED
    }

    private record Waiting<R>(GroupConfig config, StateMachine<R> machine,
            Deferred<RunningNode<R>> node) {
        void startOn(OpenHost host) throws IOException {
            node.set(host.lifeCycle().start(config, machine));
        }
    }

    public HostOpening(HostSettings settings) {
        this.settings = settings;
    }

    public long clusterId() {
        return settings.clusterId();
    }

    public long memberId() {
        return settings.memberId();
    }

    public Deferred<OpenHost> host() {
        return host;
    }

    /** Starts a group now if the host is open, and otherwise when it opens. */
    public <R> Deferred<RunningNode<R>> start(GroupConfig config, StateMachine<R> machine)
            throws IOException {
        synchronized (this) {
            if (stage == Stage.PREPARED) {
                Deferred<RunningNode<R>> node = new Deferred<>(this::openEarly);
                groups.add(new Waiting<>(config, machine, node));
                return node;
            }
        }
        return Deferred.of(host.get().lifeCycle().start(config, machine));
    }

    public void open() throws IOException {
        open(() -> {});
    }

    private void open(Runnable beforeOpening) throws IOException {
        try {
            openOnce(beforeOpening);
        } catch (IOException | RuntimeException failed) {
            end().ifPresent(OpenHost::close); // Without the lock, for which the loops may wait.
            throw failed;
        }
    }

    private synchronized void openOnce(Runnable beforeOpening) throws IOException {
        if (stage == Stage.CLOSED) {
            throw GroupData.hostClosed(memberId());
        }
        if (stage == Stage.OPEN) {
            return;
        }
        beforeOpening.run();
        stage = Stage.OPEN; // A state machine may call the host while its group starts.
        Stage reached = Stage.CLOSED;
        try {
            host.set(OpenHost.open(settings));
            for (Waiting<?> group : groups) {
                group.startOn(host.get());
            }
            reached = stage;
        } finally {
            stage = reached;
            groups.clear();
        }
    }

    private void openEarly() {
        try {
            open(() -> LOGGER.log(Level.WARNING,
                    "the member is starting before the application is ready, because {0} made a call that requires"
                            + " a running member; make that call after the application has started",
                    caller()));
        } catch (IOException failed) {
            throw new UncheckedIOException(failed.getMessage(), failed);
        }
    }

    private static String caller() {
        return StackWalker.getInstance().walk(frames -> frames
                .filter(frame -> !frame.getClassName()
                        .startsWith(GroupConfig.class.getPackageName()))
                .findFirst().map(String::valueOf).orElse("a caller"));
    }

    /** Refuses a later opening. Returns the host that the caller must close, if it was opened. */
    public synchronized Optional<OpenHost> end() {
        stage = Stage.CLOSED;
        return host.peek();
    }
}
