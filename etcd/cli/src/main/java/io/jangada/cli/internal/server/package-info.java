// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * {@code jangada server}: runs one member as a process, with its log, its restarts and systemd. {@code jangada doctor server} checks the
 * same flags.
 */
@NullMarked
package io.jangada.cli.internal.server;

import org.jspecify.annotations.NullMarked;
