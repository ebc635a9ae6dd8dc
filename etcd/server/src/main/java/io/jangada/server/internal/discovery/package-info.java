// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Finds a new cluster's initial members, through etcd discovery or DNS SRV records. Runs on the starting thread, which it blocks. */
@NullMarked
package io.jangada.server.internal.discovery;

import org.jspecify.annotations.NullMarked;
