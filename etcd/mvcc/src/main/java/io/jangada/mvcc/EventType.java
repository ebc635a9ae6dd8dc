// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.mvcc;

/** The type of a key's change. */
public enum EventType {
    /** The key was put. */
    PUT,
    /** The key was deleted. */
    DELETE
}
