// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Gives the services access to the member's components, proposals and linearizable reads.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.member;

import org.jspecify.annotations.NullMarked;
