// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.workload;

/** What the servers of a run have too little of. They then refuse calls although no fault has occurred. */
public enum Shortage {
    NONE, SPACE, RATE, MEMORY
}
