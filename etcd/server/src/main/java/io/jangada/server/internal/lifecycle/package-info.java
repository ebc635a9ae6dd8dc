// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Starts a member, wires its parts, and stops it. Start with {@code AssembledMember}. {@code Handlers} binds each method to its service.
 */
@NullMarked
package io.jangada.server.internal.lifecycle;

import org.jspecify.annotations.NullMarked;
