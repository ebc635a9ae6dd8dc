// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import java.io.IOException;
import java.util.List;

/**
 * A member of the demo at one moment. Immutable.
 *
 * @param setup how it runs
 * @param process its latest process, which may have ended
 * @param state the state of that process
 */
record Member(MemberSetup setup, MemberProcess process, State state) {

    String name() {
        return setup.name();
    }

    Member in(State next) {
        return new Member(setup, process, next);
    }

    /** The last line of the member's log. */
    String lastLogLine() throws IOException {
        List<String> lines = process.logLines();
        return lines.isEmpty() ? "(it logged nothing)" : lines.getLast();
    }
}
