// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import static java.util.Objects.requireNonNull;

import io.jangada.client.internal.Operation;
import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.Session;
import io.jangada.raftnode.internal.RemoteSessions;
import java.security.SecureRandom;
import java.util.LinkedHashSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Numbers the calls of one group (Raft thesis 6.3). It opens a session when a call needs one, and never renews it, so an idle group can
 * sleep. Belongs to the client's loop.
 */
final class ClientSession {
    private static final SecureRandom RANDOM = new SecureRandom();

    /** One session, with the numbers of its calls that have no result. */
    private static final class Numbers {
        private final long id;
        private final TreeSet<Long> open = new TreeSet<>();
        private long last = RemoteSessions.firstNumber(RANDOM.nextLong()) - 1;

        Numbers(long id) {
            this.id = id;
        }

        /** The group keeps every result from the oldest open call on, so the distance to that call has the limit. */
        boolean hasRoom() {
            return open.isEmpty() || last + 1 - open.first() < Session.OPEN_MAX;
        }
    }

    private record Sent(Numbers session, long number, Exchange exchange) {}

    private final Dialer dialer;
    private final Route route;
    /** The calls that wait for a session, or for room in it. */
    private final LinkedHashSet<Call> waiting = new LinkedHashSet<>();
    private @Nullable Numbers current;
    private @Nullable Exchange opening;
    private boolean isAdvancing;

    ClientSession(Dialer dialer, Route route) {
        this.dialer = dialer;
        this.route = route;
    }

    Pending call(Bytes command, int version, Consumer<CallResult> ended) {
        return new Call(command, version, ended);
    }

    private void advance() {
        if (isAdvancing) {
            return; // A call has ended at once. The loop below goes on, without a deeper stack.
        }
        isAdvancing = true;
        while (current != null && current.hasRoom() && !waiting.isEmpty()) {
            waiting.removeFirst().send(current);
        }
        isAdvancing = false;
        if (waiting.isEmpty() && opening != null) {
            opening.abandon();
            opening = null;
        } else if (!waiting.isEmpty() && current == null && opening == null) {
            opening = new Exchange(dialer, route, new Operation.Open(), new Opening());
            opening.start();
        }
    }

    private final class Opening implements Exchange.Listener {
        @Override
        public void opened(long id) {
            opening = null;
            current = new Numbers(id);
            advance();
        }

        @Override
        public void ended(CallResult refusal) {
            opening = null;
            while (!waiting.isEmpty()) {
                waiting.removeFirst().caller.accept(refusal);
            }
        }
    }

    private final class Call implements Pending, Exchange.Listener {
        private final Bytes command;
        private final int version;
        private final Consumer<CallResult> caller;
        private @Nullable Sent sent;

        Call(Bytes command, int version, Consumer<CallResult> caller) {
            this.command = command;
            this.version = version;
            this.caller = caller;
        }

        @Override
        public void start() {
            waiting.add(this);
            advance();
        }

        void send(Numbers session) {
            long number = ++session.last;
            session.open.add(number);
            Operation call = new Operation.Call(session.id, number, session.open.first(), command,
                    version);
            sent = new Sent(session, number, new Exchange(dialer, route, call, this));
            sent.exchange().start();
        }

        @Override
        public void expired(CallResult result) {
            if (requireNonNull(sent).session() == current) {
                current = null;
            }
            if (result instanceof CallResult.Refused) {
                sent = null;
                start();
            } else {
                // The old session may have applied the command. A new one would apply it again.
                ended(result);
            }
        }

        @Override
        public CallResult.Refused obstacle() {
            Exchange awaited = sent != null ? sent.exchange() : opening;
            return awaited != null
                    ? awaited.obstacle()
                    : new CallResult.Refused(Refusal.UNAVAILABLE,
                            "the call was not sent, because it was queued behind "
                                    + Session.OPEN_MAX + " earlier calls to the same group");
        }

        @Override
        public void giveUp(CallResult.Refused refusal) {
            if (sent != null) {
                sent.exchange().giveUp(refusal);
            } else {
                waiting.remove(this);
                ended(refusal);
            }
        }

        @Override
        public void ended(CallResult result) {
            if (sent != null) {
                sent.session().open.remove(sent.number());
            }
            caller.accept(result);
            advance();
        }
    }
}
