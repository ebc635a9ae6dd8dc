// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.Bytes;

/**
 * A read that the caller may serve once {@code index} is applied (Raft thesis 6.4; etcd raft:
 * ReadState).
 *
 * @param index the leader's commit index when it accepted the read
 * @param context identifies the read, as given to readIndex
 */
public record ReadState(long index, Bytes context) {}
