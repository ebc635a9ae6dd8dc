// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.wal.internal;

import java.lang.module.ModuleDescriptor.Exports;

/** Exports this module's internal packages to the class path when the server's {@code LibraryExports} initializes this class. */
final class ClassPathExports {
    static {
        Module module = ClassPathExports.class.getModule();
        for (Exports exports : module.getDescriptor().exports()) {
            module.addExports(exports.source(), module.getClassLoader().getUnnamedModule());
        }
    }

    private ClassPathExports() {}
}
