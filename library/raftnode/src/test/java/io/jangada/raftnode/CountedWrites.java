// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.raftnode;

import static java.util.Objects.requireNonNull;

import io.jangada.wal.disk.Disk;
import io.jangada.wal.disk.DiskFile;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Counts the bytes that are written to a disk, outside of the log's directory. */
final class CountedWrites {
    long bytes;

    Disk around(Disk disk) {
        return (Disk) Proxy.newProxyInstance(Disk.class.getClassLoader(),
                new Class<?>[]{Disk.class}, (_, method, arguments) -> {
                    Object result = call(disk, method, arguments);
                    return result instanceof DiskFile file
                            && !((Path) arguments[0]).startsWith("/member/wal")
                                    ? counting(file)
                                    : result;
                });
    }

    private Object counting(DiskFile file) {
        return Proxy.newProxyInstance(Disk.class.getClassLoader(), new Class<?>[]{DiskFile.class},
                (_, method, arguments) -> {
                    if (method.getName().equals("write")) {
                        bytes += ((ByteBuffer) arguments[0]).remaining();
                    }
                    return call(file, method, arguments);
                });
    }

    private static Object call(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw requireNonNull(e.getCause());
        }
    }
}
