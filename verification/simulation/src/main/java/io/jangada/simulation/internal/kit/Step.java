// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.simulation.internal.kit;

import java.io.IOException;

/** One of the actions from which a run draws at random. */
public interface Step {
    void make() throws IOException;
}
