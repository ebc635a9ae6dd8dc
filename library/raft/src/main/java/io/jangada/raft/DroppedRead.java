// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raft;

import io.jangada.raft.model.Bytes;

/**
 * A read of this member that the core has accepted, but can no longer answer. It is safe to read
 * again. Immutable.
 *
 * @param context identifies the read, as given to readIndex
 * @param reason why the read was dropped
 */
public record DroppedRead(Bytes context, DropReason reason) {}
