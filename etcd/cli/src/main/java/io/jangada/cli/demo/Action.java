// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** What a button of the page does to a member. */
enum Action {
    KILL, FREEZE, THAW, CUT_OFF, RECONNECT, RESTART;

    /** The action whose {@link #word} is {@code word}. */
    static Optional<Action> of(String word) {
        return Stream.of(values()).filter(action -> action.word().equals(word)).findFirst();
    }

    /** The action's name in a path, such as {@code cut-off}. */
    String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether a member in {@code state} allows this action. A member has one fault at a time. */
    boolean isPossibleIn(State state) {
        return switch (this) {
            case KILL -> state.isAlive();
            case FREEZE, CUT_OFF -> state == State.RUNNING;
            case THAW -> state == State.FROZEN;
            case RECONNECT -> state == State.CUT_OFF;
            case RESTART -> true;
        };
    }
}
