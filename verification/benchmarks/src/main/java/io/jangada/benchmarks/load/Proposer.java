// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.load;

/** The leader of a group, as the load sees it. All proposals have the same payload. */
public interface Proposer {
    /** Proposes the payload. Any thread. */
    void propose(Completion completion);
}
