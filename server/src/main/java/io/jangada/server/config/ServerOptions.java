// Copyright The Jangada Authors. SPDX-License-Identifier: Apache-2.0
package io.jangada.server.config;

/**
 * The settings of a member beside its {@link ServerConfig}. That record cannot get more components without breaking its users; this class can
 * get more methods. Immutable.
 */
public final class ServerOptions {
    /** The defaults of the flags. */
    public static final ServerOptions DEFAULT = new ServerOptions(1L << 30);

    private final long walBytesMax;

    private ServerOptions(long walBytesMax) {
        this.walBytesMax = walBytesMax;
    }

    /**
     * The options of {@code flags}.
     *
     * @throws ConfigException if a value is malformed or out of range
     */
    public static ServerOptions of(FlagValues flags) throws ConfigException {
        return DEFAULT.withWalBytesMax(flags.number("max-wal-bytes"));
    }

    /**
     * The size up to which the write-ahead log keeps entries for members that lag: {@code --max-wal-bytes}. Default: 1 GiB.
     *
     * @see io.jangada.raftnode.RaftHostBuilder#logDiskBytesMax(long)
     */
    public long walBytesMax() {
        return walBytesMax;
    }

    /**
     * These options with another {@link #walBytesMax}.
     *
     * @throws ConfigException if {@code value} is negative
     */
    public ServerOptions withWalBytesMax(long value) throws ConfigException {
        if (value < 0) {
            throw new ConfigException("--max-wal-bytes is " + value + ", below 0");
        }
        return new ServerOptions(value);
    }
}
