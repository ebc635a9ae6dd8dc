// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.command;

import io.jangada.toolclient.output.GoText;
import java.io.PrintStream;

/** A progress bar on a terminal. Prints nothing if there is no terminal. Used by one thread. */
final class Progress {
    private static final int WIDTH = 30;
    private static final int PERCENT = 100;

    private final String what;
    private final PrintStream out;
    private final boolean shown;
    private long lastPercent = -1;

    /** Prints to {@code out}, but only if {@code shown} is true. */
    Progress(String what, PrintStream out, boolean shown) {
        this.what = what;
        this.out = out;
        this.shown = shown;
    }

    /** Prints to standard error if that is a terminal. The launcher finds that out, because Java cannot before version 22. */
    static Progress onTerminal(String what) {
        return new Progress(what, System.err, Boolean.getBoolean("jangada.terminal.err"));
    }

    /** Shows that {@code done} of {@code all} bytes are done. */
    void show(long done, long all) {
        show(done, all, GoText.size(all));
    }

    /** Shows that {@code done} of {@code all} are done; {@code whole} is {@code all} with its unit. */
    void show(long done, long all, String whole) {
        long percent = all == 0 ? PERCENT : done * PERCENT / all;
        if (shown && percent != lastPercent) {
            lastPercent = percent;
            int bars = (int) (percent * WIDTH / PERCENT);
            out.print("\r" + what + " [" + "=".repeat(bars) + " ".repeat(WIDTH - bars) + "] "
                    + percent + " % of " + whole);
            out.flush();
        }
    }

    /** Ends the line. */
    void end() {
        if (shown && lastPercent >= 0) {
            out.println();
        }
    }
}
