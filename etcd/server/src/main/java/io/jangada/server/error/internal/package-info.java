// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Turns errors about files into lines for the operator. This is no API, and may change in any release. */
@NullMarked
package io.jangada.server.error.internal;

import org.jspecify.annotations.NullMarked;
