// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.internal.health;

import java.util.Locale;

/** How bad a finding is, from good to bad. */
public enum Level {
    /** The member works, but is slow or at risk. */
    WARNING,
    /** The member or the cluster does not serve as it should. */
    PROBLEM;

    /** The name in answers. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
