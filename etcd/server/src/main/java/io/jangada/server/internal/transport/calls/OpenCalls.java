// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.transport.calls;

import io.grpc.MethodDescriptor;
import io.jangada.server.internal.methods.ApiMethod;
import io.jangada.server.internal.methods.MethodTable;
import io.netty.channel.Channel;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import org.jspecify.annotations.Nullable;

/** Counts the calls of one connection for which a clean stop waits. Belongs to the connection's loop. */
public final class OpenCalls {
    private static final AttributeKey<OpenCalls> KEY = AttributeKey.valueOf(OpenCalls.class, "own");

    private int count;
    private boolean hasHadAny;
    private @Nullable Runnable onNone;

    private OpenCalls() {}

    /** The calls of {@code connection}. */
    public static OpenCalls of(Channel connection) {
        Attribute<OpenCalls> calls = connection.attr(KEY);
        if (calls.get() == null) {
            calls.set(new OpenCalls());
        }
        return calls.get();
    }

    /** Whether a stop waits for a call of {@code method}. The other calls may last for ever, and their clients can retry them elsewhere. */
    public static boolean isAwaited(MethodDescriptor<?, ?> method) {
        return method.getType() == MethodDescriptor.MethodType.UNARY
                || MethodTable.of(method).is(ApiMethod.Trait.FINITE);
    }

    /** Counts a call until {@link #remove}. */
    public void add() {
        count++;
        hasHadAny = true;
    }

    /** Stops counting a call. */
    public void remove() {
        count--;
        if (onNone != null) {
            whenNone(onNone);
        }
    }

    /** Forgets the calls that have ended. */
    public void mark() {
        hasHadAny = count > 0;
    }

    /** Whether a call has been open at any time since {@link #mark}. */
    public boolean hasHadAny() {
        return hasHadAny;
    }

    /** Runs {@code action} once, as soon as no call is open. It replaces an action that still waits. */
    public void whenNone(Runnable action) {
        onNone = count == 0 ? null : action;
        if (count == 0) {
            action.run();
        }
    }
}
