// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.client;

/** A call or a read without a result. It reports exactly one result. Belongs to the client's loop. */
interface Pending {

    /** Begins the work, which may end at once. */
    void start();

    /** The refusal that describes why there is no result yet. */
    CallResult.Refused obstacle();

    /** Ends with {@code refusal}; or as unknown, if a host may have accepted the command. */
    void giveUp(CallResult.Refused refusal);
}
