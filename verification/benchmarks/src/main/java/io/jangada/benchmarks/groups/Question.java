// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.groups;

/** What the benchmark asks a host. A question is a line of the host's input, and the answer is a line of numbers in its output. */
enum Question {
    /** The groups that the host leads, as the words of a bit set. */
    LEADS,
    /** The groups in which the host votes, likewise. */
    VOTES,
    /** The processor time of the process, without the thread that answers questions. */
    CPU_NANOS,
    /** The used heap after a full collection. */
    HEAP_BYTES,
    /** Starts to propose to group 1, which the host must lead. */
    START_LOAD,
    /** Stops the load. The answer has the number of applied proposals, and the nanoseconds since the load began. */
    STOP_LOAD;

    /** The start of an answer. The measured systems print other lines. */
    static final String ANSWER = "answer ";
    /** The start of a line with the reason why the host gives up. */
    static final String FAILURE = "failure ";
}
