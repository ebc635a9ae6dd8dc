// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/** The audit log: who has called what, and with which result (ADR 45). */
@NullMarked
package io.jangada.server.internal.audit;

import org.jspecify.annotations.NullMarked;
