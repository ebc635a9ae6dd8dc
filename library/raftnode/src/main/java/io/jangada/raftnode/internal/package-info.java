// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Applies a log without a running group, after the loss of a majority. For Jangada's own modules: this is no API, and may change in any
 * release.
 */
@NullMarked
package io.jangada.raftnode.internal;

import org.jspecify.annotations.NullMarked;
