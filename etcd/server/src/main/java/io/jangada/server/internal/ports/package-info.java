// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The client and peer ports: addresses, TLS, file descriptors, and which peers may connect. */
@NullMarked
package io.jangada.server.internal.ports;

import org.jspecify.annotations.NullMarked;
