// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Backups: writes the state as a file that etcd's tools can restore, and restores such files. The files are read and written on background
 * threads or a command's thread, never on an event loop.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.backup;

import org.jspecify.annotations.NullMarked;
