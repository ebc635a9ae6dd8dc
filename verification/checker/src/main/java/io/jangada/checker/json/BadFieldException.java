// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.checker.json;

/** Thrown if a field is missing or has a wrong value. The reader adds the line number. */
final class BadFieldException extends Exception {
    private static final long serialVersionUID = 1;

    BadFieldException(String why) {
        super(why);
    }
}
