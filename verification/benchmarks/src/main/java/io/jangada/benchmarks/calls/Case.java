// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.calls;

/**
 * One thing to measure. Immutable.
 *
 * @param bytes the size of a command, of a read's answer, or of the state in a snapshot
 */
record Case(Library library, Operation operation, Place place, int bytes) {

    enum Library {
        JANGADA, JRAFT
    }

    /** Where the caller is: in the leader's host, or behind a client's connection. */
    enum Place {
        LOCAL, REMOTE
    }

    /** The operations, in the order of their measurement. */
    enum Operation {
        CALL, TYPED_CALL, CALL_BESIDE_WAITS, WOKEN_WAIT, TIMER, FIRING, READ, TYPED_READ, SNAPSHOT, CATCH_UP;

        String title() {
            return switch (this) {
                case CALL -> "exactly-once call";
                case TYPED_CALL -> "typed call";
                case CALL_BESIDE_WAITS -> "typed call beside 10,000 waits";
                case WOKEN_WAIT -> "call that wakes a wait";
                case TIMER -> "call that sets a timer";
                case FIRING -> "timer that is set, fires and wakes a wait";
                case READ -> "linearizable read";
                case TYPED_READ -> "typed read";
                case SNAPSHOT -> "snapshot";
                case CATCH_UP -> "catch-up by snapshot";
            };
        }

        boolean isAboutSnapshots() {
            return this == SNAPSHOT || this == CATCH_UP;
        }
    }

    /** What the table compares this case of Jangada with. */
    Case baseline() {
        return switch (operation) {
            case CALL, READ, SNAPSHOT, CATCH_UP -> new Case(Library.JRAFT, operation, place, bytes);
            case TYPED_CALL -> with(Operation.CALL);
            case TYPED_READ -> with(Operation.READ);
            case CALL_BESIDE_WAITS, WOKEN_WAIT, TIMER -> with(Operation.TYPED_CALL);
            case FIRING -> with(Operation.TIMER);
        };
    }

    private Case with(Operation other) {
        return new Case(library, other, place, bytes);
    }

    String line() {
        return library + " " + operation + " " + place + " " + bytes;
    }

    static Case parse(String line) {
        String[] words = line.split(" ", -1);
        return new Case(Library.valueOf(words[0]), Operation.valueOf(words[1]),
                Place.valueOf(words[2]), Integer.parseInt(words[3]));
    }
}
