// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.network.codec;

/** Thrown if bytes are not a valid message. The text has the field and the problem. */
public final class MalformedMessageException extends Exception {
    private static final long serialVersionUID = 1L;

    private final String field;

    /**
     * An exception for {@code field}.
     *
     * @param field the field's name in raftpb, such as {@code entries.term}
     * @param problem the problem, with the value
     */
    public MalformedMessageException(String field, String problem) {
        super(field + ": " + problem);
        this.field = field;
    }

    /** The field's name in raftpb. */
    public String field() {
        return field;
    }
}
