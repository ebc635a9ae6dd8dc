// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Runs ordinary workloads against Jangada and etcd, through slow links and with a slow fsync, and compares errors and round trips. */
@NullMarked
package io.jangada.cli.ordinary;

import org.jspecify.annotations.NullMarked;
