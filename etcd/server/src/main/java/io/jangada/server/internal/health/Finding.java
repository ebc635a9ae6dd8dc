// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import io.jangada.server.internal.scheduler.ClientName;

/**
 * Something that is wrong with a member. Immutable.
 *
 * @param check the label of a {@link Check}; a newer member may have more of them
 * @param level how bad it is
 * @param text what is wrong. It names the member, so that the findings of several members make one list
 * @param advice what to do
 * @param confidential continues the text for administrators, and names a client. It is never part of the JSON
 */
public record Finding(String check, Level level, String text, String advice, String confidential) {

    /** Names, paths and reasons come from outside, and a report must fit into an answer to a peer. */
    static final int TEXT_BYTES_MAX = 400;

    /** A finding that names no client. */
    public Finding(String check, Level level, String text, String advice) {
        this(check, level, text, advice, "");
    }

    static Finding warning(Check check, String text, String advice) {
        return new Finding(check.label(), Level.WARNING, cut(text), advice);
    }

    static Finding problem(Check check, String text, String advice) {
        return new Finding(check.label(), Level.PROBLEM, cut(text), advice);
    }

    Finding withClient(String role, ClientName client) {
        return new Finding(check, level, text, advice,
                "; " + role + " " + LoadNames.quoted(client));
    }

    Finding forAdministrator() {
        return new Finding(check, level, text + confidential, advice);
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
