// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * The cluster's members, its version and its origin. The origin distinguishes restored, imported and force-created clusters (ADR 14).
 * Thread-safe: the work is done on the server loop.
 */
@NullMarked
package io.jangada.server.internal.cluster;

import org.jspecify.annotations.NullMarked;
