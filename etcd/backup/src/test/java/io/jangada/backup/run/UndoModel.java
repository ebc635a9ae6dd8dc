// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.backup.run;

import io.jangada.api.mvcc.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** The right result of an undo without {@code --overwrite}, computed from all states between its moment and the present. */
final class UndoModel {
    /** The keys that return, as they were at the moment. */
    final List<KeyValue> revived = new ArrayList<>();
    /** The keys that have another value now, were written again after their deletion, or have an unwanted lease. Each one makes the command fail. */
    final List<String> skipped = new ArrayList<>();
    /** The keys whose lease is gone. They would be gone without the accident too, so the command only names them. */
    final List<String> withoutLease = new ArrayList<>();
    /** The keys that were written between the moment and their deletion. */
    final List<String> changedBeforeDeletion = new ArrayList<>();

    private final List<SourceState> states;
    private final boolean includesLeased;

    UndoModel(List<SourceState> states, String prefix, boolean includesLeased) {
        this.includesLeased = includesLeased;
        this.states = states;
        states.getFirst().keys().forEach((key, then) -> {
            if (key.startsWith(prefix)) {
                add(key, then);
            }
        });
    }

    private void add(String key, KeyValue then) {
        KeyValue now = states.getLast().keys().get(key);
        if (now != null && now.getValue().equals(then.getValue())
                && now.getLease() == then.getLease()) {
            return;
        }
        Predicate<SourceState> hasKey = state -> state.keys().containsKey(key);
        if (then.getLease() != 0 && !states.getLast().leases().containsKey(then.getLease())) {
            withoutLease.add(key);
        } else if (now != null || states.stream().dropWhile(hasKey).anyMatch(hasKey)
                || (then.getLease() != 0 && !includesLeased)) {
            skipped.add(key);
        } else {
            revived.add(then);
            if (states.stream().takeWhile(hasKey)
                    .anyMatch(state -> !then.equals(state.keys().get(key)))) {
                changedBeforeDeletion.add(key);
            }
        }
    }
}
