// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Converts etcd's log entries during an import. Not a part of the API.
 *
 * <p>Layer: services.
 */
@NullMarked
package io.jangada.server.backup.internal;

import org.jspecify.annotations.NullMarked;
