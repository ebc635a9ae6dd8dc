// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** Reads PEM files and their keys, for TLS and for the server's tokens. It is not API, and may change in any release. */
@NullMarked
package io.jangada.network.pem.internal;

import org.jspecify.annotations.NullMarked;
