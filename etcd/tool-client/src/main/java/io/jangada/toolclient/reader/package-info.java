// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Reads the revisions, snapshots, leases and users of a running etcd or Jangada, for moves and backups.
 *
 * <p>Unless a class says otherwise, it belongs to one thread, and blocks it. A {@code StatusRuntimeException} is worth a retry; a
 * {@code CommandFailure} needs the operator.
 */
@NullMarked
package io.jangada.toolclient.reader;

import org.jspecify.annotations.NullMarked;
