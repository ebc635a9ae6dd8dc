// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Server clusters inside a test's process. They have complete members with real sockets and files,
 * which a test can stop, disconnect and start again.
 */
@NullMarked
package io.jangada.testkit;

import org.jspecify.annotations.NullMarked;
