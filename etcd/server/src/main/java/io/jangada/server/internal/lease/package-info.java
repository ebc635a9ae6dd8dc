// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Reads, renews, revokes and expires leases. The leader renews and expires them on the server loop: see {@code Renewals}. */
@NullMarked
package io.jangada.server.internal.lease;

import org.jspecify.annotations.NullMarked;
