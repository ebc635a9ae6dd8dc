// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * The gRPC services: etcd's, and ours for traces, quota usage and live migrations (ADR 27). The Netty loops call them, and they never block
 * a loop.
 */
@NullMarked
package io.jangada.server.internal.rpc;

import org.jspecify.annotations.NullMarked;
