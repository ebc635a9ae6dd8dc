// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

/**
 * Something that is wrong with a member. Immutable.
 *
 * @param check the label of a {@link Check}; a newer member may have more of them
 * @param level how bad it is
 * @param text what is wrong. It names the member, so that the findings of several members make one list
 * @param advice what to do
 */
public record Finding(String check, Level level, String text, String advice) {

    /** Names, paths and reasons come from outside, and a report must fit into an answer to a peer. */
    static final int TEXT_BYTES_MAX = 400;

    static Finding warning(Check check, String text, String advice) {
        return new Finding(check.label(), Level.WARNING, cut(text), advice);
    }

    static Finding problem(Check check, String text, String advice) {
        return new Finding(check.label(), Level.PROBLEM, cut(text), advice);
    }

    static String cut(String text) {
        int bytes = 0;
        for (int i = 0; i < text.length(); i = text.offsetByCodePoints(i, 1)) {
            bytes += jsonBytesMax(text.charAt(i));
            if (bytes > TEXT_BYTES_MAX) {
                return text.substring(0, i) + "...";
            }
        }
        return text;
    }

    /* An escape with four digits is the longest form. */
    private static int jsonBytesMax(char first) {
        return first >= ' ' && first <= '~' && first != '"' && first != '\\' ? 1 : 6;
    }

    /** Whether this is a finding of {@code wanted}. */
    public boolean isOf(Check wanted) {
        return check.equals(wanted.label());
    }
}
