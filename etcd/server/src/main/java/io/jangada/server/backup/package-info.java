// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The values with which {@code Restoration} restores and describes a snapshot file. Immutable. */
@NullMarked
package io.jangada.server.backup;

import org.jspecify.annotations.NullMarked;
