// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.benchmarks.outages;

/** What happens to a cluster. */
enum Fault {
    /** The leader's process gets SIGKILL. */
    KILL,
    /** For one second, half of the bytes between the members are dropped. All of them come from the leader or go to it. */
    DROP,
    /** The same, but only on connections to the leader's port. etcd's leader sends on those; Jangada's only receives. */
    DROP_AT_PORT
}
