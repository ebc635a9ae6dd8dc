// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package example.flags;

import io.jangada.raft.model.Bytes;
import io.jangada.raftnode.NewerVersionException;

/**
 * A command in the log.
 *
 * @param kind what happens to the flag
 * @param flag its name, without blanks
 */
record Change(Kind kind, String flag) {

    /** Each kind has the first version of the program that can apply it. */
    enum Kind {
        ON(1), OFF(1), TOGGLE(2);

        final int version;

        Kind(int version) {
            this.version = version;
        }
    }

    /** Checks the name before the proposal: a command in the log must never throw. */
    Change {
        if (!flag.matches("[\\w.-]{1,100}")) {
            throw new IllegalArgumentException(
                    "a flag's name has 1 to 100 letters, digits, _, . or -, not: " + flag);
        }
    }

    /** The version comes first, so that every release can read it. */
    Bytes encode() {
        return Bytes.utf8(kind.version + " " + kind + " " + flag);
    }

    static Change decode(Bytes command, int knownVersion) {
        String[] words = command.toUtf8().split(" ");
        int version = Integer.parseInt(words[0]);
        if (version > knownVersion) {
            throw new NewerVersionException("the command", version, knownVersion);
        }
        return new Change(Kind.valueOf(words[1]), words[2]);
    }
}
