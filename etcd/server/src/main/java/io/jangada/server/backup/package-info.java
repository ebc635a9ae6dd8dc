// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Backups: writes the state as a file that etcd's tools can restore, and restores such files. Threads of its own, or a command's thread,
 * read and write the files; never an event loop.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.backup;

import org.jspecify.annotations.NullMarked;
