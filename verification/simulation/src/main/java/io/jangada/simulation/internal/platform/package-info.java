// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** A server's platform in virtual time. */
@NullMarked
package io.jangada.simulation.internal.platform;

import org.jspecify.annotations.NullMarked;
