// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.conformance;

/** Runs the test cases of one file. */
interface Driver {
    /** Runs a case and returns its output. */
    String run(Directive directive);
}
