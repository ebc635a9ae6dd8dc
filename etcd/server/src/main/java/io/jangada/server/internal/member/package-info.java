// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Gives the services access to the member's components, proposals and linearizable reads. */
@NullMarked
package io.jangada.server.internal.member;

import org.jspecify.annotations.NullMarked;
