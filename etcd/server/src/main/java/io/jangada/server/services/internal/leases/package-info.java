// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Reads and revokes leases for {@code LeaseService}. The package {@code lease} renews and expires them. */
@NullMarked
package io.jangada.server.services.internal.leases;

import org.jspecify.annotations.NullMarked;
