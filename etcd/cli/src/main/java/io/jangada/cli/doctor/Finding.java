// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.doctor;

/**
 * The result of one check. Immutable.
 *
 * @param level how bad it is
 * @param check the subject, in one word
 * @param fact what the check has seen
 * @param advice what to do; empty if all is well
 */
public record Finding(Level level, String check, String fact, String advice) {

    /** From good to bad. */
    public enum Level {
        /** Nothing to do. */
        OK,
        /** The member or the cluster works, but is at risk or slow. */
        WARNING,
        /** The member will not start, or the cluster does not serve as it should. */
        PROBLEM
    }

    /** A finding of a member's own judgement. */
    static Finding of(io.jangada.server.internal.health.Finding found) {
        return switch (found.level()) {
            case WARNING -> warning(found.check(), found.text(), found.advice());
            case PROBLEM -> problem(found.check(), found.text(), found.advice());
        };
    }

    static Finding ok(String check, String fact) {
        return new Finding(Level.OK, check, fact, "");
    }

    static Finding warning(String check, String fact, String advice) {
        return new Finding(Level.WARNING, check, fact, advice);
    }

    static Finding problem(String check, String fact, String advice) {
        return new Finding(Level.PROBLEM, check, fact, advice);
    }
}
