// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

import io.jangada.raft.model.Bytes;

/** The final result of {@link RaftClient#read}. */
public sealed interface ReadAnswer {

    /**
     * The query has run.
     *
     * @param value the result of the group's query function
     * @param index the member had applied at least the entries up to this index
     */
    record Answered(Bytes value, long index) implements ReadAnswer {}

    /**
     * The read has no answer. It is safe to read again.
     *
     * @param reason why
     * @param explanation the details, for people
     */
    record Refused(Refusal reason, String explanation) implements ReadAnswer {}
}
