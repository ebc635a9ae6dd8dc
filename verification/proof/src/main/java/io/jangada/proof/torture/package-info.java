// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
/**
 * Runs a cluster of real processes under load and faults, and records what the clients send and receive (verification/proof/README.md). Each class names
 * its thread.
 */
@NullMarked
package io.jangada.proof.torture;

import org.jspecify.annotations.NullMarked;
