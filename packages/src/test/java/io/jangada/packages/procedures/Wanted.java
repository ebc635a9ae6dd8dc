// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.packages.procedures;

/** The values that most changes set: the number of members, and the image's tag. */
record Wanted(int members, String tag) {
    String flags() {
        return "--set members=" + members + ",image.tag=" + tag;
    }
}
