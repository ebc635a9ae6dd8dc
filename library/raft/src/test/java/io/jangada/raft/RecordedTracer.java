// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.ConfChange;
import io.jangada.raft.model.Message;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Records the name and the arguments of each call that a core makes to its tracer. */
final class RecordedTracer {
    /** The events that are not recorded, because every entry or read causes them. */
    private static final Set<String> STEPS = Set.of("appended", "committed", "acknowledged",
            "readTaken", "readsConfirmed");

    private final List<String> heard = new ArrayList<>();

    /** The tracer that writes here. */
    RaftTracer tracer() {
        Class<?>[] tracer = {RaftTracer.class};
        return (RaftTracer) Proxy.newProxyInstance(RaftTracer.class.getClassLoader(), tracer,
                (_, method, arguments) -> {
                    var line = new StringBuilder(method.getName());
                    for (Object argument : arguments == null ? new Object[0] : arguments) {
                        line.append(' ').append(text(argument));
                    }
                    if (!STEPS.contains(method.getName())) {
                        heard.add(line.toString());
                    }
                    return null;
                });
    }

    private static String text(Object argument) {
        return argument instanceof Message || argument instanceof ConfChange
                ? argument.getClass().getSimpleName()
                : String.valueOf(argument);
    }

    /** Returns the events recorded since the last call. */
    List<String> take() {
        List<String> taken = List.copyOf(heard);
        heard.clear();
        return taken;
    }
}
