// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.cli.internal.server;

import io.jangada.server.config.ServerConfig;
import io.jangada.server.internal.apply.EntryMemory;
import io.jangada.server.internal.sizes.Sizes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the sizes that follow from the machine. The scripts in bin tell their part in properties, which is cheaper than asking the JVM. */
final class SizesLine {
    private static final Logger LOGGER = LoggerFactory.getLogger(SizesLine.class);

    private SizesLine() {}

    static void log(ServerConfig config) {
        Sizes sizes = Sizes.ofProcess();
        LOGGER.info("sizes memory={}MiB heap={}MiB direct-memory={}MiB collector={}"
                + " block-cache={}MiB write-buffers={}MiB memory-of-a-write={}MiB"
                + " pending-responses={}MiB processors={} client-loops={} readers={}"
                + " database-threads={}",
                sizes.memoryBytes() >> 20, sizes.heapBytes() >> 20,
                Long.getLong("jangada.memory.direct", sizes.heapBytes()) >> 20,
                System.getProperty("jangada.collector", "default"),
                sizes.blockCacheBytes() >> 20, sizes.writeBuffersBytes() >> 20,
                EntryMemory.ofProcess() >> 20, config.limits().responseBytesMax() >> 20,
                sizes.processors(), sizes.clientLoops(), sizes.readers(),
                sizes.databaseThreads());
        if (sizes.isHeapTooLarge()) {
            LOGGER.warn(
                    "the heap leaves too little memory for the rest of the process, so this member risks an"
                            + " OOM kill: remove the heap size (such as -Xmx) from the JVM options, or raise the memory limit");
        }
    }
}
