// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.demo;

import java.util.Locale;

/** What the demo knows about the process of a member. */
enum State {
    /** The process has not answered yet. */
    STARTING,
    /** The process has answered, and the demo does it no harm. */
    RUNNING,
    /** The process has received SIGSTOP. */
    FROZEN,
    /** Nothing passes between this member and the others. Its clients still reach it. */
    CUT_OFF,
    /** The demo has ended the process with SIGKILL. */
    KILLED,
    /** The process has ended for another reason, or has never run. */
    STOPPED;

    boolean isAlive() {
        return this != KILLED && this != STOPPED;
    }

    /** The words for people, such as {@code cut off}. */
    String text() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
