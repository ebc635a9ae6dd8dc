// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Reads and writes files in etcd's formats: snapshots that etcd's tools can restore, and the log of an imported member. This work runs on
 * background threads or a command's thread, never on an event loop.
 */
@NullMarked
package io.jangada.server.internal.etcdfiles;

import org.jspecify.annotations.NullMarked;
