// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The ports for clients and for peers: addresses, TLS, file descriptors, and which peers may connect. */
@NullMarked
package io.jangada.server.lifecycle.internal.ports;

import org.jspecify.annotations.NullMarked;
