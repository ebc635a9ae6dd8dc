// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Makes a command's client from etcdctl's global flags. Also has sessions, and the small client of probes. One thread owns everything. */
@NullMarked
package io.jangada.cli.client;

import org.jspecify.annotations.NullMarked;
