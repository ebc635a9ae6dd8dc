// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Netty's loops and sockets in virtual time. */
@NullMarked
package io.jangada.simulation.internal.socket;

import org.jspecify.annotations.NullMarked;
