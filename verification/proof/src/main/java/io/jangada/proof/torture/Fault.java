// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.proof.torture;

import java.io.IOException;

/** A fault that can be started and ended. Belongs to the thread that starts it. */
interface Fault {
    /** The fault's description for the timeline. */
    String text();

    /** Starts the fault. */
    void begin() throws IOException, InterruptedException;

    /** Ends the fault. The cluster may not have recovered yet. */
    void end() throws IOException, InterruptedException;
}
