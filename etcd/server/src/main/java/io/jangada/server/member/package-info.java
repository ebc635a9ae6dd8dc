// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * The member as the services see it: its parts, its proposals and its linearizable reads.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.member;

import org.jspecify.annotations.NullMarked;
