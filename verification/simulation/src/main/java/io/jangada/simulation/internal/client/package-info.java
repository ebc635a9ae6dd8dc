// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** An etcd client that speaks gRPC over HTTP/2, without threads. */
@NullMarked
package io.jangada.simulation.internal.client;

import org.jspecify.annotations.NullMarked;
