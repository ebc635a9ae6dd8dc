// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.tcp;

import io.jangada.raft.model.Bytes;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Asks a network's {@link Admission}, if it has one, outside of the event loops. Thread-safe. */
final class Doorkeeper {
    private final @Nullable Admission admission;
    private final SerialTasks decisions;

    Doorkeeper(TcpOptions options, Executor blocking) {
        this.admission = options.admission().orElse(null);
        this.decisions = new SerialTasks(blocking);
    }

    /** What this member offers when it connects. A member that cannot check credentials speaks only the first version. */
    Hello.Offer offer() {
        Bytes shown = credential(); // First: if it changes in between, the offer is too strict, not too lax.
        boolean mustBeChecked = admission != null && admission.mustBeChecked();
        return new Hello.Offer(mustBeChecked ? Hello.CREDENTIALS : Hello.FIRST, newestProtocol(),
                shown);
    }

    /** The newest protocol version that this member speaks. */
    int newestProtocol() {
        return admission == null ? Hello.FIRST : Hello.CREDENTIALS;
    }

    Bytes credential() {
        return admission == null ? Bytes.EMPTY : admission.credential();
    }

    /** Passes the verdict on {@code peer} to {@code then}, on the connection's loop, unless the connection closes before. */
    void decide(Connection connection, long peer, Bytes shown, Consumer<Admission.Verdict> then) {
        Admission judge = admission;
        if (judge == null) {
            then.accept(new Admission.Admitted());
            return;
        }
        boolean isAdded = decisions.add(() -> {
            if (connection.channel().isOpen()) {
                Admission.Verdict verdict = verdict(judge, peer, shown);
                onLoop(connection, () -> then.accept(verdict));
            }
        });
        if (!isAdded) {
            connection.close("this member is stopping");
        }
    }

    /* An exception would end the series of tasks, and with it all later handshakes. */
    private static Admission.Verdict verdict(Admission judge, long peer, Bytes shown) {
        try {
            return judge.admit(peer, shown);
        } catch (RuntimeException failed) {
            return new Admission.Refused(
                    "an exception occurred while checking whether the peer may connect: " + failed);
        }
    }

    private static void onLoop(Connection connection, Runnable task) {
        try {
            connection.loop().execute(() -> {
                if (connection.channel().isOpen()) {
                    task.run();
                }
            });
        } catch (RejectedExecutionException _) {
            // The loop has ended, and has closed the connection.
        }
    }
}
