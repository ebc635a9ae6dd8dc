// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Explains denied files: those of TLS, and the server's. It is not API, and may change in any release. */
@NullMarked
package io.jangada.network.files.internal;

import org.jspecify.annotations.NullMarked;
